import Glibc
import Host

/// The question before a change that may lose data.
enum Confirmation {
  /// Throws unless the user agrees.
  static func ask() throws(CommandFailure) {
    guard isatty(STDIN_FILENO) == 1 else {
      throw CommandFailure(
        "there is no terminal to ask on. Nothing was changed; pass --yes to go on.", status: .usage)
    }
    StandardError.print("Type yes to go on:")
    guard readLine()?.lowercased() == "yes" else { throw CommandFailure("Nothing was changed.") }
  }
}
