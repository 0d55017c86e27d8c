package import ControllerRuntime
package import KubeObject
package import KubeSchema
package import KubeTypes

/// A request that reached the API server, and what came of it.
package struct RequestRecord: Sendable, CustomStringConvertible {
  package struct Sender: Sendable {
    /// The name of a hosted process, or empty for the cluster's own user.
    package var process = ""
    /// The `HostedProcess.term` in which the request was sent.
    package var term = 0
    package var serviceAccount: String?
  }

  package var uptime: Duration
  package var sender: Sender
  package var request: APIRequest
  package var response: APIResponse
  /// Whether the sender was told only that the outcome is unknown.
  package var isResponseLost: Bool
  /// Empty if the request failed or changed nothing.
  package var changes: [ObjectWrite]

  package var failure: APIStatus? { if case .failure(let status) = response { status } else { nil } }

  /// For example `update deployments/status default/web`.
  package var description: String { request.description }
}

/// One write to the store. `old` is nil for a creation and `new` for a removal.
package struct ObjectWrite: Sendable {
  package var resource: GroupVersionResource
  package var old: JSONValue?
  package var new: JSONValue?

  /// Returns both states as views, or nil if the object is of another kind.
  package func views<Object: ResourceView>(_ type: Object.Type) -> (old: Object?, new: Object?)? {
    resource == Object.resource ? (old.map { Object($0) }, new.map { Object($0) }) : nil
  }
}

/// Why an in-memory cluster stopped.
package struct ClusterFailure: Error, CustomStringConvertible {
  package let description: String
}
