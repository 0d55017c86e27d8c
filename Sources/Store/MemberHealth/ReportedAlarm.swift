/// An alarm, as the `errors` of etcd's `Status` have it. Each member reports the alarms of all.
package struct ReportedAlarm: Hashable, Sendable {
  private static let maxErrors = 64

  /// 0 if it names no member.
  package var member: UInt64
  /// Such as `NOSPACE`.
  package var name: String
  /// False for the alarm of a member that was taken out of service for its corruption, so that the others go on.
  package var restrictsWrites: Bool

  /// The further error by which Tern says that a member's `CORRUPT` alarm restricts nothing.
  package static func statusError(ofFenced member: UInt64) -> String { "memberID:\(member) is fenced" }

  /// Reads errors such as `memberID:7 alarm:NOSPACE`, and skips the others.
  package static func all(in statusErrors: [String]) -> [ReportedAlarm] {
    let errors = statusErrors.prefix(maxErrors)
    return errors.compactMap { error in
      let words = error.split(separator: " ")
      guard let alarm = words.last, alarm.hasPrefix("alarm:") else { return nil }
      // etcd leaves out an ID of 0.
      let id = words.first { $0.hasPrefix("memberID:") }.flatMap { UInt64($0.dropFirst("memberID:".count)) }
      let name = String(alarm.dropFirst("alarm:".count).prefix(32))
      let isFenced = name == "CORRUPT" && errors.contains(statusError(ofFenced: id ?? 0))
      return ReportedAlarm(member: id ?? 0, name: name, restrictsWrites: !isFenced)
    }
  }

  /// What to do about the alarm of this name, in whole sentences.
  package static func advice(for name: String) -> String {
    name == "NOSPACE"
      ? "Compact, defragment and disarm the alarm, as under \"Quota\" in docs/etcd/recovery.md."
      : "Replace the member that differs, as under \"Diverging members\" in docs/etcd/members.md."
  }
}
