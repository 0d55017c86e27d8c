/// What the active archiver reports in the store, for its successor, for the members' metrics and for `tern doctor`.
///
/// It is text, with one `NAME VALUE` on each line. Readers skip the names that they do not know.
package struct ArchiveStatus: Equatable, Sendable {
  package static let key = "/tern/archive/status"

  package var timeline: Int64 = 0
  /// The last one that was uploaded.
  package var revision: Int64 = 0
  /// The last moment that can be restored, in milliseconds since 1970, or 0.
  package var moment: Int64 = 0
  /// The state of users and roles that the last full backup has.
  package var auth = ""
  /// The name of the last full backup that was read back. Empty if that is unknown.
  package var verified = ""
  /// Empty if all is well.
  package var problem = ""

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
      default: break
      }
    }
  }

  package var encoded: [UInt8] {
    let line = problem.prefix(2000).split(whereSeparator: \.isNewline).joined(separator: " ")
    let text = "timeline \(timeline)\nrevision \(revision)\nmoment \(moment)\nauth \(auth)\nproblem \(line)\n"
    return Array((verified.isEmpty ? text : "\(text)verified \(verified)\n").utf8)
  }
}
