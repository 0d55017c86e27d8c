internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import PKI

/// Approves a kubelet's serving certificate if it names only the node that asks for it. It denies no request, so an
/// administrator can still approve one that it leaves alone.
///
/// A node writes its own addresses, and every client of the cluster trusts the CA. So a name must also belong to
/// nobody else: not to another node, an API server or a Service.
struct KubeletServingApprover: Reconciler {
  enum Step: Sendable {
    /// The responses are the identity Leases of the API servers, and the Endpoints `kubernetes`.
    case readServers
  }

  let name = "kubelet-serving-approving-controller"
  let serviceAccount = "kubelet-serving-approver"
  let queueName = "kubelet_serving_certificate"

  private static let userPrefix = "system:node:"
  private static let nodesByName = CacheIndex<Node>("nodes-by-name-or-address") { names(of: $0) }
  /// The pending requests of nodes, by their requester and by each name and address that they ask for.
  private static let pendingByName = CacheIndex<CertificateSigningRequest>("pending-serving-requests") {
    csr in
    guard isPending(csr), csr.spec.username.hasPrefix(userPrefix), let request = try? csr.parsedRequest()
    else {
      return []
    }
    let asked = request.alternativeNames
    return [csr.spec.username] + asked.dns
      + asked.addresses.compactMap { IPAddress(bytes: $0)?.unmapped.text }
  }

  func register(_ watches: inout Watches) {
    watches.reconcileSigningRequests()
    watches.read(ServiceCIDR.self)
    watches.index(Self.nodesByName)
    watches.index(Self.pendingByName)
    watches.watch(Node.self) { old, new, cache in
      guard let node = new ?? old, old?.status.addresses != new?.status.addresses else { return [] }
      let changed = Set(old.map(Self.names) ?? []).symmetricDifference(new.map(Self.names) ?? [])
      let names = [Self.userPrefix + node.name] + changed.sorted()
      // A request is read once, however many of the names it has.
      return Set(names.flatMap { cache.keys(Self.pendingByName, $0) }).sorted()
        .compactMap { cache.get(CertificateSigningRequest.self, $0)?.queueKey }
    }
  }

  private static func names(of node: Node) -> [String] {
    [node.name] + node.status.addresses.map { canonical($0.address) }
  }

  private static func isPending(_ csr: CertificateSigningRequest) -> Bool {
    csr.spec.signerName == CertificateSigner.kubeletServing.rawValue && csr.status.conditions.isEmpty
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    guard Self.candidate(key, context.cache) != nil else { return ReconcilePlan() }
    let identities = ListOptions(labelSelector: "apiserver.kubernetes.io/identity=kube-apiserver")
    let requests: [APIRequest] = [
      .list(Lease.resource, namespace: "kube-system", identities),
      .get(Endpoints.resource, ObjectKey(namespace: "default", name: "kubernetes")),
    ]
    return .awaiting(requests, then: .readServers)
  }

  func resume(_ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext)
    -> ReconcilePlan<Step>
  {
    var plan = ReconcilePlan<Step>()
    guard let (csr, names, node) = Self.candidate(key, context.cache) else { return plan }
    var serverNames: [String] = []
    for response in responses {
      switch response {
      case .success(let body): serverNames += Self.serverNames(in: body)
      case .failure(let error): if !error.isNotFound { return .retrying(after: error) }
      }
    }
    if let objection = Self.objection(to: names, of: node, serverNames: serverNames, context.cache) {
      plan.event(
        csr, .warning, reason: "NotAutoApproved",
        message: "\(objection). If the request is right, approve it with `kubectl certificate approve`.")
      return plan
    }
    let message = "Auto approving kubelet serving certificate for the node's own name and addresses."
    let approved = csr.adding(.approved, reason: "AutoApproved", message: message, at: context.now)
    plan.send(.update(approved, subresource: "approval"), ignoring: { $0.isNotFound })
    return plan
  }

  /// Returns a well-formed, pending request that a node with addresses has made for itself.
  private static func candidate(_ key: ObjectKey, _ cache: Cache)
    -> (csr: CertificateSigningRequest, names: AlternativeNames, node: Node)?
  {
    guard let csr = cache.signingRequest(queuedAs: key), isPending(csr),
      let request = try? csr.parsedRequest(),
      CertificateSigner.kubeletServing.objection(to: request, usages: csr.spec.usages) == nil,
      exactly(csr.spec.username, request.subject.commonName), csr.spec.groups.contains("system:nodes"),
      let node = cache.get(Node.self, name: String(csr.spec.username.dropFirst(userPrefix.count))),
      !node.status.addresses.isEmpty
    else { return nil }
    return (csr, request.alternativeNames, node)
  }

  /// Reads a list of identity Leases, or an Endpoints.
  private static func serverNames(in body: JSONValue) -> [String] {
    let leases = body.array(at: "items").map(Lease.init)
    return leases.flatMap { (lease: Lease) -> [String] in
      let names: String = lease.annotations[WellKnownKey.servingNames] ?? ""
      return names.split(separator: ",").map { String($0) }
    }
      + leases.compactMap { $0.labels["kubernetes.io/hostname"] }
      + Endpoints(body).subsets.flatMap { $0.addresses.map(\.ip) }
  }

  /// Returns why the node may not have these names, or nil if it may.
  static func objection(to names: AlternativeNames, of node: Node, serverNames: [String], _ cache: Cache)
    -> String?
  {
    let own = Set(node.status.addresses.map { canonical($0.address) })
    for name in names.dns {
      // Whoever controls a node chooses its other host names freely.
      guard exactly(name, node.name) else { return "\(goQuoted(name)) is not the name of node \(node.name)" }
      let labels = name.split(separator: ".")
      if labels.contains("svc") || ["kubernetes", "localhost"].contains(labels.first)
        || IPAddress(name) != nil
      {
        return "the name \(name) is reserved"
      }
    }
    let serviceRanges = cache.list(ServiceCIDR.self).flatMap(\.spec.cidrs).compactMap { CIDR($0) }
    var claimed = names.dns
    for bytes in names.addresses {
      guard let address = IPAddress(bytes: bytes)?.unmapped else { return "an IP address is malformed" }
      guard own.contains(address.text) else {
        return "\(address.text) is not an address of node \(node.name)"
      }
      if address.isLoopback || address.isUnspecified
        || serviceRanges.contains(where: { $0.contains(address) })
      {
        return "the address \(address.text) is reserved"
      }
      claimed.append(address.text)
    }
    let servers = serverNames.map(canonical)
    if let name = claimed.first(where: { name in servers.contains { covers($0, name) } }) {
      return "\(name) belongs to an API server"
    }
    for name in claimed {
      if let other = cache.keys(nodesByName, name).first(where: { $0.name != node.name }) {
        return "\(name) belongs to node \(other.name)"
      }
    }
    return nil
  }

  private static func canonical(_ name: String) -> String {
    IPAddress(name)?.unmapped.text ?? name.lowercased()
  }

  private static func covers(_ pattern: String, _ name: String) -> Bool {
    pattern == name || pattern.hasPrefix("*.") && name.hasSuffix(pattern.dropFirst())
  }
}
