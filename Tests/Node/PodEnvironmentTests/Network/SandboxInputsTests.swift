import KubeObject
import KubeTypes
import Testing

@testable import PodEnvironment

struct SandboxInputsTests {
  private static let resolvConf = """
    # comment
    nameserver 192.0.2.53
    search old
    search lan. . # why
    options ndots:1 rotate
    options ndots:2
    """

  private func inputs(_ spec: String, hasClusterDNS: Bool = true, resolvConf: String? = resolvConf) throws
    -> SandboxInputs
  {
    var settings = PodEnvironment.Settings(nodeName: "n1")
    settings.clusterDNS = hasClusterDNS ? [IPAddress("10.96.0.10")!] : []
    settings.clusterDomain = "k8s"
    return try SandboxInputs(
      of: makePod(spec), settings: settings, node: resolvConf.map(ResolverConfiguration.init))
  }

  private func summary(_ inputs: SandboxInputs) -> String {
    [inputs.dnsServers, inputs.dnsSearches, inputs.dnsOptions].map { $0.joined(separator: " ") }.joined(
      separator: "|")
  }

  @Test(arguments: [
    ("dnsPolicy: ClusterFirst", "10.96.0.10|shop.svc.k8s svc.k8s k8s lan|ndots:5"),
    ("dnsPolicy: ClusterFirst, hostNetwork: true", "192.0.2.53|lan|rotate ndots:2"),
    (
      "dnsPolicy: ClusterFirstWithHostNet, hostNetwork: true",
      "10.96.0.10|shop.svc.k8s svc.k8s k8s lan|ndots:5"
    ),
    ("dnsPolicy: None, dnsConfig: {nameservers: [192.0.2.9]}", "192.0.2.9||"),
    (
      "dnsPolicy: Default, dnsConfig: {searches: [lan, x], options: [{name: ndots, value: '3'}, {name: edns0}]}",
      "192.0.2.53|lan x|rotate ndots:3 edns0"
    ),
  ])
  func thePolicyChoosesTheResolver(spec: String, expected: String) throws {
    #expect(try summary(inputs(spec)) == expected)
    #expect(try inputs(spec).warnings == [])
  }

  @Test func fallbacksAndCutsAreReported() throws {
    let bare = try inputs("", hasClusterDNS: false, resolvConf: nil)
    #expect(summary(bare) == "127.0.0.1|.|" && bare.warnings.map(\.reason) == ["MissingClusterDNS"])

    let searches = (0..<40).map { "s\($0)" }.joined(separator: ", ")
    let long = try inputs("dnsConfig: {nameservers: [a, b, c], searches: [\(searches)]}")
    #expect(long.dnsServers.count == 3 && long.dnsSearches.count == 32)
    #expect(long.warnings.map(\.reason) == ["DNSConfigForming", "DNSConfigForming"])
  }

  @Test(arguments: [
    ("", "web"), ("hostNetwork: true", ""), ("hostname: h, subdomain: s", "h"),
    ("subdomain: s, setHostnameAsFQDN: true", "web.s.shop.svc.k8s"),
    ("hostname: h, hostnameOverride: a.b", "a.b"),
    ("hostname: \(String(repeating: "a", count: 62))-b", String(repeating: "a", count: 62)),
  ])
  func theHostname(spec: String, expected: String) throws {
    #expect(try inputs(spec).hostname == expected)
  }

  @Test func aFullNameMustFitTheKernel() {
    let spec = "subdomain: \(String(repeating: "s", count: 60)), setHostnameAsFQDN: true"
    #expect(failure { try inputs(spec) }?.contains("is too long") == true)
  }

  @Test func theHostsFileNamesThePodAndItsAliases() throws {
    let pod = try makePod("subdomain: s, hostAliases: [{ip: 192.0.2.8, hostnames: [a, b]}]")
    let aliases = "\n# Entries added by HostAliases.\n192.0.2.8\ta\tb\n"
    let text = HostsFile.text(of: pod, addresses: [IPAddress("10.0.0.7")!], clusterDomain: "k8s")
    #expect(text.hasPrefix("# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n"))
    #expect(text.hasSuffix("ip6-allrouters\n10.0.0.7\tweb.s.shop.svc.k8s\tweb\n" + aliases))
    #expect(
      HostsFile.text(of: pod, nodeFile: "own\n") == "# Kubernetes-managed hosts file (host network).\nown\n"
        + aliases)
  }
}
