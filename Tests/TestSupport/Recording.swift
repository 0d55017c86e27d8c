import Foundation

/// A transcript or a table of counts that is committed as text, so that a change of behaviour shows in a diff.
///
/// A recording says what the code does, and not that this is right. `TERN_RECORD=1` rewrites it.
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

/// Named counts of work, as one line of a `Recording`.
package struct WorkCounts: CustomStringConvertible {
  private var counts: [String: Int] = [:]

  package init() {}

  package mutating func add(_ name: String, _ amount: Int = 1) { counts[name, default: 0] += amount }

  package var description: String {
    counts.sorted { $0.key < $1.key }.map { "\($0.key) \($0.value)" }.joined(separator: ", ")
  }
}
