internal import Bytes

/// What a member does apart from its event loop.
enum Work: Int, CaseIterable {
  case logWrite, logRead, apply, checkpoint, snapshot, request, other

  init(worker name: String) {
    self =
      switch name {
      case "log-writer": .logWrite
      case "log-reader": .logRead
      case "apply": .apply
      case "snapshot": .snapshot
      default: .other
      }
  }
}

/// How long each kind of `Work` takes on one machine.
struct Pace {
  private static let healthy: ClosedRange<UInt64> = 4000...4_000_000
  private static let slow: ClosedRange<UInt64> = 4_000_000...2_000_000_000

  /// Mean nanoseconds, by kind.
  private var means = Work.allCases.map { _ in healthy.lowerBound }

  init() {}

  init(mayBeSlow: Bool, _ random: inout SplitMix64) {
    means = means.map { _ in random.magnitude(in: mayBeSlow && random.chance(0.3) ? Self.slow : Self.healthy)
    }
  }

  func duration(of work: Work, _ random: inout SplitMix64) -> UInt64 {
    means[work.rawValue] / 2 + random.next() % means[work.rawValue]
  }

  /// Ends all slowness.
  mutating func recover() {
    means = means.map { min($0, Self.healthy.upperBound) }
  }
}
