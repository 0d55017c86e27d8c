internal import ComponentConfig
internal import KubeObject
internal import KubeTypes
internal import Kubelet

/// The settings that shape the Node object.
struct NodeSettings: Sendable {
  typealias Failure = ConfigurationFieldError

  /// Empty if the address of the default route is to be used.
  private(set) var addresses: [IPAddress] = []
  private var externalAddresses: [IPAddress] = []
  private var labels = FieldMap<String>()
  private var taints: [Taint] = []
  private var maxPods = 0
  private var podsPerCore = 0
  /// If there are any, they replace the CPU of `reservations`.
  private(set) var reservedCPUs: Set<Int> = []
  /// By the key that reserves them.
  private var reservations: [String: [(resource: String, amount: Quantity)]] = [:]
  private(set) var requiresAddresses = false
  private var usesExternalCloudProvider = false
  private var providerID = ""

  /// What is kept from pods.
  var reserved: FieldMap<Quantity> {
    var reserved = FieldMap<Quantity>()
    for (resource, amount) in reservations.sorted(by: { $0.key < $1.key }).flatMap(\.value) {
      reserved[resource] = reserved[resource].map { $0 + amount } ?? amount
    }
    if !reservedCPUs.isEmpty { reserved["cpu"] = Quantity(Int64(reservedCPUs.count)) }
    return reserved
  }

  var reservedPIDs: Int {
    reservations.values.joined().filter { $0.resource == "pid" }.reduce(0) {
      $0 + Int(min($1.amount.value, 1 << 22))
    }
  }

  /// Returns whether it knows the key.
  mutating func set(_ key: String, to field: ConfigurationField) throws(Failure) -> Bool {
    switch key {
    case "maxPods": maxPods = try field.required(field.integer(in: 1...10_000))
    case "podsPerCore": podsPerCore = try field.required(field.integer(in: 0...10_000))
    case "reservedSystemCPUs": reservedCPUs = try field.cpuSet()
    case "registerWithTaints": taints = try field.elements().map(Self.taint)
    case "systemReserved", "kubeReserved":
      try field.allow(["cpu", "memory", "ephemeral-storage", "pid"])
      reservations[key] = try field.members().map { name, amount throws(Failure) in
        (name, try amount.quantity())
      }
    case "--node-labels":
      for (name, value) in try field.members() { labels[name] = try value.string() }
    case "--cloud-provider": usesExternalCloudProvider = try field.choice(["external", ""]) == "external"
    case "providerID": providerID = try field.string() ?? ""
    case "--require-node-ip": requiresAddresses = try field.bool() == true
    case "--node-ip":
      addresses = try field.elements().map { each throws(Failure) in try each.address() }
      guard Set(addresses.map(\.family)).count == addresses.count, !addresses.contains(where: \.isUnspecified)
      else { throw field.failure("must be one address of this machine, or one of each IP family") }
    case "--node-external-ip":
      externalAddresses = try field.elements().map { each throws(Failure) in try each.address() }
      guard Set(externalAddresses.map(\.family)).count == externalAddresses.count,
        externalAddresses.allSatisfy(\.isGlobalUnicast)
      else { throw field.failure("must be one address that clients can reach, or one of each IP family") }
    default: return false
    }
    guard externalAddresses.isEmpty || !usesExternalCloudProvider else {
      throw field.failure("the cloud provider sets the Node's addresses, so leave --node-external-ip out")
    }
    return true
  }

  /// `address` is the first of `addresses`, or the one that was found.
  func description(
    name: String, address: IPAddress, capacity: FieldMap<Quantity>, thresholds: [EvictionThreshold]
  ) -> NodeDescription {
    var node = NodeDescription(name: name, address: address)
    node.secondaryAddress = addresses.dropFirst().first
    node.externalAddresses = externalAddresses
    node.providerID = providerID
    node.hasProvidedAddress = !addresses.isEmpty
    node.usesExternalCloudProvider = usesExternalCloudProvider
    (node.labels, node.taints, node.capacity) = (labels, taints, capacity)
    let byCores = podsPerCore * Int(capacity["cpu"]?.value ?? 0)
    node.capacity["pods"] = Quantity(Int64(byCores > 0 ? min(byCores, maxPods) : maxPods))
    node.setAllocatable(reserved: reserved, thresholds: thresholds)
    return node
  }

  private static func taint(_ field: ConfigurationField) throws(Failure) -> Taint {
    try field.allow(["key", "value", "effect"])
    _ = try field["key"].required(field["key"].string())
    _ = try field["value"].string()
    _ = try field["effect"].required(field["effect"].choice(["NoSchedule", "PreferNoSchedule", "NoExecute"]))
    return Taint(field.value)
  }
}
