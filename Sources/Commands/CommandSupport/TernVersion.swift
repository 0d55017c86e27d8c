package enum TernVersion {
  package static let current = "0.6.0"

  /// What `--version` prints. `commit` is empty for a build from outside a git checkout.
  package static func text(commit: String) -> String {
    commit.isEmpty ? current : "\(current) (commit \(commit))"
  }
}
