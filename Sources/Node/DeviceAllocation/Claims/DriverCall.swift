package import KubeObject

/// A call to a DRA driver about one claim. Both operations are idempotent, and each call gets one `Result`.
package struct DriverCall: Equatable, Sendable {
  /// The raw value is the name of the gRPC method.
  package enum Operation: String, Sendable {
    case prepare = "NodePrepareResources"
    case unprepare = "NodeUnprepareResources"
  }

  package enum Result: Sendable {
    /// There are no devices after `unprepare`.
    case done([PreparedDevice])
    case failed(String)
  }

  package var driver: String
  package var operation: Operation
  package var claim: ObjectKey
  package var claimUID: String
}
