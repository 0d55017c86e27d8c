internal import KubeObject
internal import NFTables

/// One kind of new connection that is allowed, and one rule in the kernel. What is nil does not restrict it.
struct Allowance: Hashable, Sendable {
  var family: IPAddress.Family
  var addresses: Intervals<UInt128>?
  var peers: PeerSelector?
  var transport: TransportProtocol?
  /// Only with a `transport`.
  var ports: Intervals<UInt16>?
  /// The addresses and ports are those of a Service, and not those of its endpoint.
  var isBeforeTranslation = false
  /// The addresses to which that Service may lead.
  var endpoints: Intervals<UInt128>?
}

/// All that an isolated pod may do in one direction, and one chain in the kernel. Pods with equal profiles share it.
struct Profile: Hashable, Sendable {
  var direction: Direction
  var allowances: [Allowance] = []

  /// Each placement hashes the profile of every pod, so the hash leaves out the middle of a long one.
  func hash(into hasher: inout Hasher) {
    hasher.combine(direction)
    hasher.combine(allowances.count)
    for allowance in allowances.prefix(4) + allowances.suffix(4) { hasher.combine(allowance) }
  }
}

/// What the policies of one namespace mean for its pods on this node.
struct NamespacePlan: Sendable {
  struct Isolation: Sendable {
    /// An index into `profiles`.
    var profile: Int
    /// The names of the policies that select the pod.
    var policies: [String]
  }

  var profiles: [Profile] = []
  /// By the pods' names. A pod is open in a direction without an entry, and closed in both if it is missing.
  var pods: [String: [Direction: Isolation]] = [:]
  var selectors: Set<PeerSelector> = []
  /// The first policy that did not fit. Less is allowed than the policies say.
  var overflow: Policy?
}
