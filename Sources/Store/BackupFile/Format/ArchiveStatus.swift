/// What the active archiver reports in the store, for its successor, for the members' metrics and for `tern doctor`.
///
/// It is text, with one `NAME VALUE` on each line. Readers skip the names that they do not know.
package struct ArchiveStatus: Equatable, Sendable {
  package static let key = "/tern/archive/status"

  package var timeline: Int64 = 0
  /// The last one that was uploaded.
  package var revision: Int64 = 0
  /// These two identify the history up to `revision`. The anchor is 0 if that is unknown.
  package var anchor: Int64 = 0
  package var digest: UInt64 = 0
  /// The last moment that can be restored, in milliseconds since 1970, or 0.
  package var moment: Int64 = 0
  /// The state of users and roles that the last full backup has. Empty if a new one is needed in any case.
  package var auth = ""
  /// The name of the last full backup that was read back. Empty if that is unknown.
  package var verified = ""
  /// Empty if all is well.
  package var problem = ""
  /// How old the archive's parts are, for retention.
  package var ages = ""
  /// A random number, so that no other history of the store has the same write.
  package var nonce: UInt64 = 0

  package init() {}

  package init(parsing bytes: [UInt8]) {
    for line in String(decoding: bytes.prefix(1 << 16), as: UTF8.self).split(separator: "\n") {
      let value = String(line.drop { $0 != " " }.dropFirst())
      let number = min(max(Int64(value) ?? 0, 0), .max - 1)
      switch line.prefix(while: { $0 != " " }) {
      case "timeline": timeline = number
      case "revision": revision = number
      case "moment": moment = number
      case "auth": auth = value
      case "verified": verified = value
      case "problem": problem = value
      case "anchor": anchor = number
      case "digest": digest = UInt64(value) ?? 0
      case "ages": ages = value
      case "nonce": nonce = UInt64(value) ?? 0
      default: break
      }
    }
  }

  package var encoded: [UInt8] {
    let line = problem.prefix(2000).split(whereSeparator: \.isNewline).joined(separator: " ")
    var text = "timeline \(timeline)\nrevision \(revision)\nmoment \(moment)\nauth \(auth)\nproblem \(line)\n"
    if !verified.isEmpty { text += "verified \(verified)\n" }
    if anchor != 0 { text += "anchor \(anchor)\ndigest \(digest)\n" }
    if nonce != 0 { text += "nonce \(nonce)\n" }
    if !ages.isEmpty { text += "ages \(ages)\n" }
    return Array(text.utf8)
  }
}
