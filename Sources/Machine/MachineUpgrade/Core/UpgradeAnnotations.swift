package import KubeObject

/// The annotations of a Node through which its machine and `tern upgrade` talk to each other.
///
/// NodeRestriction lets no node request a restart. A request names the
/// start that is to end, so it is carried out once, however long it stays on the Node.
package struct UpgradeAnnotations: Sendable, Equatable {
  package enum Key: String, Sendable {
    case running = "tern.dev/running-version"
    case installed = "tern.dev/installed-version"
    case start = "tern.dev/start-id"
    case reportRequest = "tern.dev/report-request"
    case reportResponse = "tern.dev/report-response"
    case restartRequest = "tern.dev/restart-request"
  }

  // MARK: - What the machine writes

  /// As `tern --version` prints it. Nil if the machine has never run `tern machine`.
  package var running: String?
  /// Nil if the installed program does not run.
  package var installed: String?
  /// It is new each time that `tern machine` starts.
  package var start: String?
  /// The last `reportRequest` that the machine has seen. It shows that the rest is current.
  package var reportResponse: String?

  // MARK: - What an administrator writes

  var reportRequest: String?
  /// The `start` that is to end. `tern upgrade` removes it when the machine is back.
  package var restartRequest: String?

  init() {}

  package init(node: JSONValue) {
    // The text comes from a node, and goes to an administrator's terminal.
    func read(_ key: Key) -> String? {
      node["metadata"]?["annotations"]?[key.rawValue]?.string.map {
        String(decoding: $0.utf8.prefix(100).filter { (0x20..<0x7F).contains($0) }, as: UTF8.self)
      }
    }
    (running, installed, start) = (read(.running), read(.installed), read(.start))
    (reportRequest, reportResponse) = (read(.reportRequest), read(.reportResponse))
    restartRequest = read(.restartRequest)
  }

  /// The annotation that asks a machine for a current report, which repeats `id`.
  package static func requestingReport(_ id: String) -> [String: String?] { [Key.reportRequest.rawValue: id] }

  enum Reaction: Equatable {
    case restart
    /// Nil removes an annotation.
    case annotate([String: String?])
  }

  /// Returns what a machine in this state does when it finds these annotations on its Node, if anything.
  func reaction(running: String, installed: String?, start: String) -> Reaction? {
    // A machine whose installed program does not run would not come back.
    if restartRequest == start, installed != nil { return .restart }
    if (self.running, self.installed, self.start, reportResponse) == (
      running, installed, start, reportRequest
    ) {
      return nil
    }
    return .annotate([
      Key.running.rawValue: running, Key.installed.rawValue: installed, Key.start.rawValue: start,
      Key.reportResponse.rawValue: reportRequest,
    ])
  }
}
