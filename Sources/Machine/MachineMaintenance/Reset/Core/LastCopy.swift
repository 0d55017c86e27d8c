/// A file in which a reset saves the member's data, because no quorum is known to have it too.
struct LastCopy: Equatable, Sendable {
  enum Form: String, Sendable {
    case backup
    /// An arbiter lacks the keys for a backup. The raw value is the file's extension.
    case snapshot = "db"
  }

  var form: Form
  var file: String

  var contents: String { form == .backup ? "the member's data and the cluster's keys" : "the member's data" }
  var kind: String { form == .backup ? "a backup with the cluster's keys" : "a snapshot of the store" }
}
