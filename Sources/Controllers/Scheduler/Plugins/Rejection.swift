/// Why a node does not fit a pod: the reasons of the first filter that fails. It is empty if the node fits.
struct Rejection: OptionSet, Hashable, Sendable {
  let rawValue: UInt64

  init(rawValue: UInt64) { self.rawValue = rawValue }

  private init(bit: Int) { rawValue = 1 << bit }

  static let notNamed = Rejection(bit: 0)
  static let unschedulable = Rejection(bit: 1)
  static let taint = Rejection(bit: 2)
  static let enforcedNodeAffinity = Rejection(bit: 3)
  static let nodeAffinity = Rejection(bit: 4)
  static let ports = Rejection(bit: 5)
  static let tooManyPods = Rejection(bit: 6)
  static let cpu = Rejection(bit: 7)
  static let memory = Rejection(bit: 8)
  static let ephemeralStorage = Rejection(bit: 9)
  /// Comes with a resource: the pod asks for more of it than the node has in all.
  static let exceedsAllocatable = Rejection(bit: 10)
  static let diskConflict = Rejection(bit: 11)
  static let claimInUse = Rejection(bit: 12)
  static let volumeLimit = Rejection(bit: 13)
  static let volumeNodeAffinity = Rejection(bit: 14)
  static let noVolumeToBind = Rejection(bit: 15)
  static let storageCapacity = Rejection(bit: 16)
  static let missingVolume = Rejection(bit: 17)
  static let volumeZone = Rejection(bit: 18)
  static let spreadLabel = Rejection(bit: 19)
  static let spread = Rejection(bit: 20)
  static let podAffinity = Rejection(bit: 21)
  static let podAntiAffinity = Rejection(bit: 22)
  static let existingAntiAffinity = Rejection(bit: 23)
  static let features = Rejection(bit: 24)
  static let noVictims = Rejection(bit: 25)
  static let preemptionNotHelpful = Rejection(bit: 26)
  static let noDevices = Rejection(bit: 27)
  static let invalidPool = Rejection(bit: 28)
  static let deviceSearchLimit = Rejection(bit: 29)
  static let claimElsewhere = Rejection(bit: 30)
  /// Comes with `noDevices`.
  static let unsupportedDevices = Rejection(bit: 31)

  private static let scalarBits = 32

  /// The lack of one of the pod's scalar resources. Those past the last bit share it.
  static func scalar(at index: Int) -> Rejection { Rejection(bit: 32 + min(index, scalarBits - 1)) }

  private static let anyScalar = Rejection(rawValue: ~0 << 32)
  private static let anyDevice: Rejection = [.noDevices, .invalidPool, .deviceSearchLimit, .claimElsewhere]
  private static let unresolvable: Rejection = [
    .notNamed, .unschedulable, .taint, .enforcedNodeAffinity, .nodeAffinity, .exceedsAllocatable,
    .volumeNodeAffinity, .noVolumeToBind, .storageCapacity, .missingVolume, .volumeZone, .spreadLabel,
    .podAffinity, .features, .anyDevice,
  ]

  /// Whether removing pods from the node could make the pod fit.
  var isResolvable: Bool { isDisjoint(with: Self.unresolvable) }

  /// The changes after which the node may fit.
  var remedies: ClusterChanges {
    var changes: ClusterChanges = .node
    let room: Rejection = [.ports, .tooManyPods, .cpu, .memory, .ephemeralStorage, .anyScalar, .diskConflict]
    if isResolvable, !isDisjoint(with: room) { changes.insert(.podLeft) }
    if !isDisjoint(with: [.claimInUse, .volumeLimit]) { changes.formUnion([.podLeft, .storage]) }
    let volumes: Rejection = [
      .volumeNodeAffinity, .noVolumeToBind, .storageCapacity, .missingVolume, .volumeZone,
    ]
    if !isDisjoint(with: volumes) { changes.insert(.storage) }
    // The last pod of a group that leaves lets a pod with affinity to its own group start anywhere.
    if !isDisjoint(with: [.spread, .podAffinity]) { changes.formUnion([.podLeft, .podArrived, .selectors]) }
    if !isDisjoint(with: [.podAntiAffinity, .existingAntiAffinity]) {
      changes.formUnion([.podLeft, .selectors])
    }
    if contains(.spreadLabel) { changes.insert(.selectors) }
    if !isDisjoint(with: .anyDevice) { changes.insert(.devices) }
    return changes
  }

  /// Returns Kubernetes' words for the reasons.
  func messages(for requests: Resources) -> [String] {
    let scalars = requests.scalars.prefix(Self.scalarBits).enumerated()
    return Self.texts.filter { contains($0.0) }.map(\.1)
      + scalars.filter { contains(.scalar(at: $0.offset)) }.map { "Insufficient \($0.element.name)" }
  }

  private static let texts: [(Rejection, String)] = [
    (.notNamed, "node(s) didn't satisfy plugin(s) [NodeAffinity]"),
    (.unschedulable, "node(s) were unschedulable"),
    (.taint, "node(s) had untolerated taint(s)"),
    (.enforcedNodeAffinity, "node(s) didn't match scheduler-enforced node affinity"),
    (.nodeAffinity, "node(s) didn't match Pod's node affinity/selector"),
    (.ports, "node(s) didn't have free ports for the requested pod ports"),
    (.tooManyPods, "Too many pods"),
    (.cpu, "Insufficient cpu"),
    (.memory, "Insufficient memory"),
    (.ephemeralStorage, "Insufficient ephemeral-storage"),
    (.diskConflict, "node(s) had no available disk"),
    (
      .claimInUse,
      "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod"
    ),
    (.volumeLimit, "node(s) exceed max volume count"),
    (.volumeNodeAffinity, "node(s) didn't match PersistentVolume's node affinity"),
    (.noVolumeToBind, "node(s) didn't find available persistent volumes to bind"),
    (.storageCapacity, "node(s) did not have enough free storage"),
    (.missingVolume, "node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)"),
    (.volumeZone, "node(s) had no available volume zone"),
    (.spreadLabel, "node(s) didn't match pod topology spread constraints (missing required label)"),
    (.spread, "node(s) didn't match pod topology spread constraints"),
    (.podAffinity, "node(s) didn't match pod affinity rules"),
    (.podAntiAffinity, "node(s) didn't match pod anti-affinity rules"),
    (.existingAntiAffinity, "node(s) didn't satisfy existing pods anti-affinity rules"),
    (.features, "node(s) didn't match Pod's required features"),
    (.noDevices, "cannot allocate all claims"),
    (
      .unsupportedDevices,
      "node(s) had matching devices that need partitioning or binding conditions (turn that off in the driver, or run kube-scheduler)"
    ),
    (.invalidPool, "invalid resource pools were encountered"),
    (.deviceSearchLimit, "node(s) took too much work to search for devices (simplify the pod's claims)"),
    (.claimElsewhere, "resourceclaim not available on the node"),
    (.noVictims, "No preemption victims found for incoming pod"),
    (.preemptionNotHelpful, "Preemption is not helpful for scheduling"),
  ]
}

/// Kinds of changes that an unschedulable pod can wait for (KEP-4247).
struct ClusterChanges: OptionSet, Hashable, Sendable {
  let rawValue: UInt8

  static let node = ClusterChanges(rawValue: 1)
  /// A placed or nominated pod went away, or changed what it takes.
  static let podLeft = ClusterChanges(rawValue: 2)
  static let podArrived = ClusterChanges(rawValue: 4)
  static let storage = ClusterChanges(rawValue: 8)
  /// What selects or is selected changed: the labels of a pod or namespace, or a Service or workload.
  static let selectors = ClusterChanges(rawValue: 16)
  static let devices = ClusterChanges(rawValue: 32)
}
