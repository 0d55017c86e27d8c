import Host
import Reporting
package import StoreMonitor

/// What `tern top --once` prints.
package struct TopReport: Sendable {
  private let view: StoreView

  package init(_ view: StoreView) {
    self.view = view
  }

  package var acceptsWrites: Bool { view.acceptsWrites }

  package func text() -> String {
    TopScreen(view: view).report().joined(separator: "\n")
  }

  package func json() throws -> String {
    // JSON permits some characters in strings that control a terminal. Their escapes are valid JSON too.
    try JSONText.encode(view).split(separator: "\n").map { String($0).escapingControlCharacters }
      .joined(separator: "\n")
  }
}
