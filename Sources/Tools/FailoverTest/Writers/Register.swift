/// One key that one writer wrote, one value after the other, and what it knows of it. A write whose outcome
/// is unknown is the register's last: what comes late from it can then overwrite nothing.
struct Register: Sendable {
  var key: String
  /// The last acknowledged value and the revision it got; 0 when none was.
  var value = 0
  var revision: Int64 = 0
  /// Written, with an unknown outcome.
  var indeterminate: Int?

  enum Verdict: Hashable, Sendable {
    case intact
    /// What was found instead.
    case lost(String)
  }

  /// `found` is what a linearizable read finds after all writes have ended.
  func verdict(found: (value: String, revision: Int64)?) -> Verdict {
    guard let found else {
      return value == 0
        ? .intact : .lost("\(key): value \(value) was acknowledged, but the key does not exist")
    }
    if found.value == "\(value)", found.revision == revision { return .intact }
    if let indeterminate, found.value == "\(indeterminate)", found.revision > revision { return .intact }
    return .lost(
      "\(key): value \(value) was acknowledged at revision \(revision), "
        + "but the key has value \(found.value) at revision \(found.revision)")
  }
}
