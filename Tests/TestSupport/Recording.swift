import Foundation

/// A transcript that is committed as text, so that a change of behaviour shows in a diff.
///
/// A recording says what the code does, and not that this is right. `TERN_RECORD=1` rewrites it. With
/// `TERN_RECORD=ignore` nothing is compared, so that only a broken rule fails the test.
package struct Recording {
  private let path: String

  /// `module` is the folder of a test module, below `Tests`.
  package init(_ name: String, of module: String) {
    path = "Tests/\(module)/Recordings/\(name).txt"
  }

  /// Describes the first line that differs, or returns nil. `run` reports its lines one by one, and ends there.
  package func difference(from run: (_ line: (String) throws -> Void) throws -> Void) throws -> String? {
    let file = Checkout.root.appending(path: path)
    if ProcessInfo.processInfo.environment["TERN_RECORD"] == "1" {
      var text = ""
      try run { text += $0 + "\n" }
      try text.write(to: file, atomically: true, encoding: .utf8)
      return nil
    }
    if ProcessInfo.processInfo.environment["TERN_RECORD"] == "ignore" {
      try run { _ in }
      return nil
    }
    let recorded = try String(contentsOf: file, encoding: .utf8).components(separatedBy: "\n").dropLast()
    var rest = recorded
    do {
      try run { line in
        guard rest.first == line else { throw Mismatch(line: line) }
        rest.removeFirst()
      }
      guard rest.isEmpty else { throw Mismatch(line: "(the end)") }
      return nil
    } catch let mismatch as Mismatch {
      return """
        \(path):\(recorded.count - rest.count + 1) differs. If that is intended, run the test with \
        TERN_RECORD=1, and review the diff.
        recorded: \(rest.first ?? "(the end)")
        now:      \(mismatch.line)
        """
    }
  }

  private struct Mismatch: Error {
    let line: String
  }
}
