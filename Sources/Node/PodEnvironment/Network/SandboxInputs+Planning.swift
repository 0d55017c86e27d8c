internal import KubeObject
internal import KubeTypes

extension SandboxInputs {
  /// `node` is nil if the kubelet has been told to use no resolv.conf.
  init(of pod: Pod, settings: PodEnvironment.Settings, node: ResolverConfiguration?)
    throws(PodEnvironmentError)
  {
    self.init()
    if !pod.spec.hostNetwork {
      hostname = try PodHostname(of: pod, clusterDomain: settings.clusterDomain).kernelName()
    }
    var resolver = configuration(of: pod, settings: settings, node: node)
    if let own = pod.spec.dnsConfig {
      resolver.servers += own.nameservers
      resolver.searches += own.searches
      resolver.set(
        options: own.options.map { ($0.value ?? "").isEmpty ? $0.name : "\($0.name):\($0.value ?? "")" })
    }
    dnsOptions = resolver.options
    setWithinLimits(servers: Self.distinct(resolver.servers), searches: Self.distinct(resolver.searches))
  }

  /// What the pod's DNS policy gives it.
  private mutating func configuration(
    of pod: Pod, settings: PodEnvironment.Settings, node: ResolverConfiguration?
  ) -> ResolverConfiguration {
    var resolver = ResolverConfiguration()
    let policy = pod.spec.dnsPolicy
    if policy == "None" { return resolver }
    if policy == "ClusterFirstWithHostNet" || (policy != "Default" && !pod.spec.hostNetwork) {
      guard settings.clusterDNS.isEmpty else {
        let domain = settings.clusterDomain
        resolver.servers = settings.clusterDNS.map(\.text)
        resolver.searches = domain.isEmpty ? [] : ["\(pod.namespace).svc.\(domain)", "svc.\(domain)", domain]
        resolver.searches += node?.searches ?? []
        resolver.set(options: ["ndots:5"])
        return resolver
      }
      warn(
        "MissingClusterDNS",
        "The kubelet has no --cluster-dns, so the pod gets the DNS policy \"Default\" in place of \"ClusterFirst\"."
      )
    }
    if let node { return node }
    // With no settings at all, the runtime would copy the node's file after all.
    resolver.servers = settings.nodeIPs.isEmpty ? ["127.0.0.1"] : settings.nodeIPs.map(Self.loopback)
    resolver.searches = ["."]
    return resolver
  }

  /// The limits are those of glibc's and musl's resolvers.
  private mutating func setWithinLimits(servers: [String], searches: [String]) {
    dnsServers = Array(servers.prefix(3))
    if dnsServers != servers {
      warn(
        "DNSConfigForming",
        "Nameserver limits were exceeded, some nameservers have been omitted, the applied nameserver line is: "
          + dnsServers.joined(separator: " "))
    }
    dnsSearches = searches.prefix(32).filter { $0.utf8.count <= 253 }
    while dnsSearches.joined(separator: " ").utf8.count > 2048 { dnsSearches.removeLast() }
    if dnsSearches != searches {
      warn(
        "DNSConfigForming",
        "Search Line limits were exceeded, some search paths have been omitted, the applied search line is: "
          + dnsSearches.joined(separator: " "))
    }
  }

  private mutating func warn(_ reason: String, _ message: String) {
    warnings.append(Warning(reason: reason, message: message))
  }

  private static func loopback(like address: IPAddress) -> String { address.isIPv6 ? "::1" : "127.0.0.1" }

  private static func distinct(_ values: [String]) -> [String] {
    var seen: Set<String> = []
    return values.filter { seen.insert($0).inserted }
  }
}
