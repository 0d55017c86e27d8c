/// A member's ID, which never changes. A member that has lost its data rejoins under a new one.
public struct MemberID: RawRepresentable, Hashable, Comparable, Sendable, CustomStringConvertible {
  /// Any number that no other member of the cluster has had.
  public let rawValue: UInt64

  /// Creates an ID.
  public init(rawValue: UInt64) {
    self.rawValue = rawValue
  }

  /// Creates an ID.
  public init(_ rawValue: UInt64) {
    self.rawValue = rawValue
  }

  /// Orders IDs by their numbers.
  public static func < (left: MemberID, right: MemberID) -> Bool {
    left.rawValue < right.rawValue
  }

  /// Lower-case hexadecimal without a prefix, as etcd prints member IDs.
  public var description: String { String(rawValue, radix: 16) }
}

/// The number of an election (§5.1). The first is 1.
public typealias Term = UInt64

/// The first entry has index 1. Index 0 is the position before it.
public typealias LogIndex = UInt64

/// An entry's index and term. Two logs that contain the same position are identical up to it (LogMatching,
/// §5.3).
public struct LogPosition: Hashable, Comparable, Sendable {
  /// The entry's place in the log.
  public var index: LogIndex
  /// The term of the leader that created the entry.
  public var term: Term

  /// Creates a position.
  public init(index: LogIndex, term: Term) {
    self.index = index
    self.term = term
  }

  /// The position before the first entry.
  public static let origin = LogPosition(index: 0, term: 0)

  /// The order of §5.4.1: a log whose last position is greater is more up to date.
  public static func < (left: LogPosition, right: LogPosition) -> Bool {
    (left.term, left.index) < (right.term, right.index)
  }
}

/// Nanoseconds on a monotonic clock. Only differences are meaningful.
public struct MonotonicTime: Hashable, Comparable, Sendable {
  /// The time since a fixed moment, such as the start of the machine.
  public var nanoseconds: UInt64

  /// Creates a time.
  public init(nanoseconds: UInt64) {
    self.nanoseconds = nanoseconds
  }

  /// Orders times from earlier to later.
  public static func < (left: MonotonicTime, right: MonotonicTime) -> Bool {
    left.nanoseconds < right.nanoseconds
  }
}

/// A request's ID. The caller chooses it, and it must be unique among this member's pending requests.
public typealias RequestID = UInt64
