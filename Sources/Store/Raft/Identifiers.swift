/// A member's ID, which never changes. A member that has lost its data rejoins under a new one.
package struct MemberID: RawRepresentable, Hashable, Comparable, Sendable, CustomStringConvertible {
  package let rawValue: UInt64

  package init(rawValue: UInt64) {
    self.rawValue = rawValue
  }

  package init(_ rawValue: UInt64) {
    self.rawValue = rawValue
  }

  package static func < (left: MemberID, right: MemberID) -> Bool {
    left.rawValue < right.rawValue
  }

  /// Lower-case hexadecimal without a prefix, as etcd prints member IDs.
  package var description: String { String(rawValue, radix: 16) }
}

package typealias Term = UInt64

/// The first entry has index 1. Index 0 is the position before it.
package typealias LogIndex = UInt64

/// An entry's index and term. Two logs that contain the same position are identical up to it (LogMatching,
/// §5.3).
package struct LogPosition: Hashable, Comparable, Sendable {
  package var index: LogIndex
  package var term: Term

  package init(index: LogIndex, term: Term) {
    self.index = index
    self.term = term
  }

  package static let origin = LogPosition(index: 0, term: 0)

  /// The order of §5.4.1: a log whose last position is greater is more up to date.
  package static func < (left: LogPosition, right: LogPosition) -> Bool {
    (left.term, left.index) < (right.term, right.index)
  }
}

/// Nanoseconds on a monotonic clock. Only differences are meaningful.
package struct MonotonicTime: Hashable, Comparable, Sendable {
  package var nanoseconds: UInt64

  package init(nanoseconds: UInt64) {
    self.nanoseconds = nanoseconds
  }

  package static func < (left: MonotonicTime, right: MonotonicTime) -> Bool {
    left.nanoseconds < right.nanoseconds
  }
}

/// A request's ID. The caller chooses it, and it must be unique among this member's pending requests.
package typealias RequestID = UInt64
