import Logging
import TestSupport

/// Collects what callbacks get. All of them run on the test's thread.
final class Recorder<Value>: @unchecked Sendable {
  var values: [Value] = []

  var add: @Sendable (Value) -> Void { { self.values.append($0) } }

  func take() -> [Value] { exchange(&values, with: []) }
}

extension Recorder<String> {
  /// Each message becomes a line that ends with its sorted metadata.
  var logger: Logger {
    .calling { event in
      self.add(
        "\(event.message)" + (event.metadata ?? [:]).map { " \($0.key)=\($0.value)" }.sorted().joined())
    }
  }

  func count(_ parts: String...) -> Int { values.count { line in parts.allSatisfy { line.contains($0) } } }
}
