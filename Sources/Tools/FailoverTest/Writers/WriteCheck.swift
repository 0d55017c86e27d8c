/// Checks each acknowledged write of one writer, which puts the numbers 1, 2, 3 … into a key of its own.
///
/// Each put returns the key's previous value, and so checks the write before it, also across a failover. If that is
/// not the write that was acknowledged last, nothing need be lost: a put that timed out may have been committed
/// after all, or another client may have deleted the key. The store's history then decides. For example, 7 was
/// acknowledged at revision 90. The next put finds 4, and the history lacks 7 at that revision: three writes are lost.
struct WriteCheck {
  struct Write: Equatable {
    var number: Int
    var revision: Int64
  }

  enum Result: Equatable {
    case nothingToCheck
    case confirmed
    /// The key must be read at this write's revision.
    case doubtful(Write)
  }

  /// The write that was acknowledged last, which no later one has checked.
  private(set) var unchecked: Write?

  /// A put that has failed is repeated with the same number, so the numbers count the acknowledged writes.
  var nextNumber: Int { (unchecked?.number ?? 0) + 1 }

  mutating func acknowledged(at revision: Int64, replacing previous: Write?) -> Result {
    let next = Write(number: nextNumber, revision: revision)
    guard let last = exchange(&unchecked, with: next) else { return .nothingToCheck }
    return previous == last ? .confirmed : .doubtful(last)
  }

  /// Returns how many acknowledged writes are lost, if the history lacks `write` and the key had `other`.
  static func lost(_ write: Write, replacedBy other: Write?) -> Int {
    max(1, write.number - (other?.number ?? 0))
  }
}
