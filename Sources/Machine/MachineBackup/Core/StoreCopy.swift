/// A surviving copy of the cluster's data.
package struct StoreCopy: Equatable, Sendable {
  package enum Place: Equatable, Sendable {
    /// The data of the master with this name.
    case member(String)
    /// The path of a snapshot or a backup.
    case file(String, isEncrypted: Bool = false)
    case archive(url: String)
  }

  package var place: Place
  package var revision: Int64
  /// Whether it is of a history that a recovery or a restore has ended. Its revision then says nothing about the
  /// present history, and it may have writes that were given up on purpose.
  package var isSuperseded = false

  package init(_ place: Place, revision: Int64, isSuperseded: Bool = false) {
    self.place = place
    self.revision = revision
    self.isSuperseded = isSuperseded
  }

  /// Nil unless it is a member's data.
  package var master: String? { if case .member(let name) = place { name } else { nil } }
  package var isArchive: Bool { if case .archive = place { true } else { false } }
  package var needsPassphrase: Bool { if case .file(_, true) = place { true } else { false } }

  package var title: String {
    switch place {
    case .member(let name): "the data of \(name)"
    case .file(let path, _): path
    case .archive(let url): "the archive \(url)"
    }
  }

  /// The line for `sh` that goes on from this copy, on the master that has it.
  package func command(asks: Bool) -> String {
    let start = asks ? "tern recover" : "tern recover --yes"
    switch place {
    case .member: return start
    case .file(let source, _), .archive(let source):
      let quoted = "'" + source.replacing("'", with: #"'\''"#) + "'"
      return start + (needsPassphrase ? " --passphrase-file FILE" : "") + " --snapshot " + quoted
    }
  }
}
