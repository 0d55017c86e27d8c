package import Host

/// The passphrase of a backup.
package enum Passphrase {
  /// Reads the file of `--passphrase-file`, which may be a pipe. Line breaks at its end do not count.
  package static func read(from path: String) throws(CommandFailure) -> String {
    var text: String
    do {
      text = try SmallFile.readText(path, limit: 4096)
    } catch {
      throw CommandFailure("--passphrase-file: \(error)", status: .unreadable)
    }
    while text.last == "\n" || text.last == "\r\n" { text.removeLast() }
    guard !text.isEmpty else { throw CommandFailure("--passphrase-file: \(path) is empty", status: .usage) }
    return text
  }
}
