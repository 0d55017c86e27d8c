/// How often each kind of choice may still be made in one run.
struct Budget: ExpressibleByDictionaryLiteral, CustomStringConvertible, Sendable {
  enum Kind: Int, CaseIterable {
    // What clients and operators do.
    case proposals, reads, transfers, changes, checkpoints
    /// An election timer expires.
    case timeouts
    /// A leader sends heartbeats, or a follower repeats its read.
    case heartbeats
    /// A leader steps down, or gives up a transfer.
    case resignations
    /// A member learns that a connection has closed or opened.
    case connections
    /// A member loses power, at any record of its write, and restarts.
    case crashes

    // Deviations from `Schedule.ordered`.
    case losses
    /// A packet, or a copy of it, is set aside. It arrives later or never.
    case delays
    /// All packets from and to a member are lost, until it rejoins.
    case partitions
    /// A disk or an applier becomes slow. From then on, it finishes each job later or never.
    case stalls
    /// A member takes an input without ending its turn.
    case batches
  }

  static let unlimited = UInt8.max

  private var counts = SIMD16<UInt8>()

  init(dictionaryLiteral limits: (Kind, UInt8)...) {
    for (kind, count) in limits { counts[kind.rawValue] = count }
  }

  func allows(_ kind: Kind) -> Bool { counts[kind.rawValue] > 0 }

  /// Whether this budget allows every run that the other does.
  func covers(_ other: Budget) -> Bool { all(counts .>= other.counts) }

  mutating func spend(_ kind: Kind) {
    if counts[kind.rawValue] != Self.unlimited { counts[kind.rawValue] -= 1 }
  }

  /// The larger limit of each kind.
  func raised(to other: Budget) -> Budget {
    var result = self
    result.counts = pointwiseMax(counts, other.counts)
    return result
  }

  var description: String {
    Kind.allCases.filter(allows).map { kind in
      "\(kind) \(counts[kind.rawValue] == Self.unlimited ? "any" : "\(counts[kind.rawValue])")"
    }.joined(separator: ", ")
  }
}
