import CommandSupport
import Console

extension OutputFormat {
  /// Prints a line of progress where it does not mix with JSON.
  var progress: @Sendable (String) -> Void {
    let isText = self == .text
    return { line in
      if isText { Message.print(line) } else { Message.printError(line) }
    }
  }
}
