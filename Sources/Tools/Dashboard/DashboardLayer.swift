package import StoreConfiguration

/// What a dashboard shows and controls on top of the store. Kubernetes is one, and `tern-masters` has none.
package protocol DashboardLayer: Sendable {
  /// Keeps the view current until the task is cancelled.
  func watch() async
  /// - Parameter running: The names of those processes of `up` that run.
  func view(_ page: NodePage, running: Set<String>) -> LayerJSON

  /// Starts API writers, calls `fault` and reports how long they then had to wait. It returns when it has
  /// cleaned up, or when the task is cancelled.
  /// - Parameter victim: The API server that the fault takes away.
  func measureOutage(victim: Address?, fault: () -> Void, report: (OutageOutcome) -> Void) async

  /// Begins to cut a node off. `nodeLoss` shows how that goes.
  func loseNode() throws(Refusal)
  var nodeLoss: NodeLoss { get }
  /// Returns when the node is restored.
  func shutdown() async
}

/// The nodes that a request asks for.
package struct NodePage: Equatable, Sendable {
  package var filter: String
  package var offset: Int
  package var limit: Int
}

/// A part of the state whose type only the layer knows.
package struct LayerJSON: Encodable, Sendable {
  private let value: any Encodable & Sendable

  package init(_ value: some Encodable & Sendable) {
    self.value = value
  }

  package func encode(to encoder: any Encoder) throws {
    try value.encode(to: encoder)
  }
}

package enum OutageOutcome: Sendable {
  case resumed(after: Duration)
  case problem(String)
}

/// The last time that a node was cut off, as it is sent in JSON.
package struct NodeLoss: Encodable, Sendable {
  package var isRunning: Bool
  /// Absent until the node is cut off.
  package var round: LayerJSON?
  package var problem: String?

  package init(isRunning: Bool = false) {
    self.isRunning = isRunning
  }
}
