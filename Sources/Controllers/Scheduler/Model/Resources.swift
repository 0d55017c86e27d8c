import KubeObject

enum ResourceName: Hashable, Sendable {
  case cpu
  case memory
  case ephemeralStorage
  /// Extended resources and huge pages.
  case scalar(String)

  init(_ name: String) {
    switch name {
    case "cpu": self = .cpu
    case "memory": self = .memory
    case "ephemeral-storage": self = .ephemeralStorage
    default: self = .scalar(name)
    }
  }
}

/// Amounts of resources: CPU in thousandths, and the others in whole units.
struct Resources: Hashable, Sendable {
  struct Scalar: Hashable, Sendable {
    var name: String
    var amount: Int
  }

  /// Nodes offer at most this much, so that a hundred times an amount fits an `Int`.
  static let largestCapacity = 1 << 56
  /// A larger request is cut to this, which still fits no node.
  static let largestRequest = largestCapacity + 1

  var cpu = 0
  var memory = 0
  var ephemeralStorage = 0
  /// Sorted by name, and without zeros.
  var scalars: [Scalar] = []

  init() {}

  init(_ amounts: some Sequence<(key: String, value: Quantity)>, limit: Int) {
    for (name, quantity) in amounts {
      let resource = ResourceName(name)
      let amount = min(max(Int(resource == .cpu ? quantity.milliValue : quantity.value), 0), limit)
      switch resource {
      case .cpu: cpu = amount
      case .memory: memory = amount
      case .ephemeralStorage: ephemeralStorage = amount
      case .scalar: if amount > 0, name != "pods" { scalars.append(Scalar(name: name, amount: amount)) }
      }
    }
    scalars.sort { $0.name < $1.name }
  }

  subscript(name: ResourceName) -> Int {
    switch name {
    case .cpu: cpu
    case .memory: memory
    case .ephemeralStorage: ephemeralStorage
    case .scalar(let name): scalars.first { $0.name == name }?.amount ?? 0
    }
  }
}

/// A sum of requests that cannot overflow, however many pods are bound to a node past the scheduler.
struct ResourceTotal: Equatable, Sendable {
  private var sum: Int128 = 0

  var amount: Int { sum > Resources.largestRequest ? Resources.largestRequest : Int(truncatingIfNeeded: sum) }

  mutating func add(_ amount: Int) { sum += Int128(amount) }
}

extension Dictionary where Value == Int {
  /// Changes a count, and keeps no entry for zero.
  mutating func adjust(_ key: Key, by change: Int) {
    let count = self[key, default: 0] + change
    assert(count >= 0, "more was taken away than was counted")
    self[key] = count == 0 ? nil : count
  }
}
