internal import CEL
internal import KubeCEL
internal import KubeObject
internal import KubeTypes

struct PoolID: Hashable, Comparable, Sendable, CustomStringConvertible {
  var driver: String
  var name: String

  var description: String { "\(driver)/\(name)" }

  static func < (one: Self, other: Self) -> Bool { (one.driver, one.name) < (other.driver, other.name) }
}

/// Identifies a device in the whole cluster.
struct DeviceID: Hashable, Sendable {
  var pool: PoolID
  var name: String
}

/// A device of a ResourceSlice, parsed once for all allocations.
final class PublishedDevice: Sendable {
  enum Attribute: Equatable, Sendable {
    case int(Int)
    case bool(Bool)
    case string(String)
    case version(String)

    init?(_ source: DeviceAttribute) {
      let scalar = source.int.map(Self.int) ?? source.bool.map(Self.bool)
      let text = source.string.map(Self.string) ?? source.version.map(Self.version)
      guard let attribute = scalar ?? text else { return nil }
      self = attribute
    }

    var value: CELValue? {
      switch self {
      case .int(let number): .int(Int64(number))
      case .bool(let flag): .bool(flag)
      case .string(let text): .string(text)
      case .version(let text): DeviceEnvironment.version(text)
      }
    }
  }

  let id: DeviceID
  /// By `DOMAIN/NAME`.
  let attributes: [String: Attribute]
  /// What selectors see as `device`.
  let value: CELValue
  /// The taints that a request has to tolerate (KEP-5055).
  let taints: [DeviceTaint]
  /// Whether an allocation of the device is usable only on the node for which it was made.
  let isNodeLocal: Bool
  let nodeSelector: NodeSelector?

  init(_ device: SliceDevice, of slice: ResourceSliceSpec, pool: PoolID) {
    func qualified(_ name: String) -> String { name.contains("/") ? name : "\(pool.driver)/\(name)" }
    var attributes: [String: Attribute] = [:]
    var capacity: [String: Quantity] = [:]
    for (name, attribute) in device.attributes { attributes[qualified(name)] = Attribute(attribute) }
    for (name, amount) in device.capacity { capacity[qualified(name)] = amount.value }
    id = DeviceID(pool: pool, name: device.name)
    self.attributes = attributes
    value = DeviceEnvironment.value(
      driver: pool.driver, allowsMultipleAllocations: device.allowMultipleAllocations == true,
      attributes: attributes.compactMapValues(\.value), capacity: capacity)
    taints = device.taints.filter(\.preventsAllocation)
    isNodeLocal = slice.nodeName?.isEmpty == false || device.bindsToNode == true
    nodeSelector = slice.nodeSelector
  }

  init(_ device: PublishedDevice, adding more: [DeviceTaint]) {
    id = device.id
    attributes = device.attributes
    value = device.value
    taints = device.taints + more
    isNodeLocal = device.isNodeLocal
    nodeSelector = device.nodeSelector
  }

  func isTolerated(by tolerations: [DeviceToleration]) -> Bool {
    taints.allSatisfy { tolerations.contains(where: $0.isTolerated) }
  }
}
