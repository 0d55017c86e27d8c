package import KubeObject

/// A PriorityLevelConfiguration. Numbers are clamped, because a stored object may never have been validated.
package struct LevelConfiguration: Sendable {
  struct Queuing: Equatable {
    var queues: Int
    var handSize: Int
    var lengthLimit: Int
  }

  /// What happens to a request that finds no free seats.
  enum Overflow: Equatable {
    case exempt
    case reject
    case queue(Queuing)
  }

  package let name: String
  let uid: String
  let overflow: Overflow
  let shares: Int
  let lendablePercent: Int
  let borrowingLimitPercent: Int?

  package init(_ object: JSONValue) {
    name = object.name
    uid = object.uid
    let isExempt = object.string(at: "spec", "type") == "Exempt"
    let spec = object.value(at: "spec", isExempt ? "exempt" : "limited")
    let largest = Int(Int32.max)
    shares = Self.number(spec["nominalConcurrencyShares"], in: 0...largest) ?? 0
    lendablePercent = Self.number(spec["lendablePercent"], in: 0...100) ?? 0
    borrowingLimitPercent = Self.number(spec["borrowingLimitPercent"], in: 0...largest)
    guard let queuing = spec.at("limitResponse", "queuing") else {
      overflow = isExempt ? .exempt : .reject
      return
    }
    let queues = Self.number(queuing["queues"], in: 1...largest) ?? 1
    overflow = .queue(
      Queuing(
        queues: queues, handSize: Self.number(queuing["handSize"], in: 1...min(queues, 16)) ?? 1,
        lengthLimit: Self.number(queuing["queueLengthLimit"], in: 1...largest) ?? 1))
  }

  private static func number(_ value: JSONValue?, in range: ClosedRange<Int>) -> Int? {
    value?.int.map { min(max($0, range.lowerBound), range.upperBound) }
  }
}
