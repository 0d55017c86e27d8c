import CommandSupport
import Host

extension OutputFormat {
  /// Prints a line of progress where it does not mix with JSON.
  var progress: @Sendable (String) -> Void {
    let isText = self == .text
    return { line in
      if isText { StandardOutput.print(line) } else { StandardError.print(line) }
    }
  }
}
