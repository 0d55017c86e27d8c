internal import HTTP2
internal import Kubelet

/// Why an operation failed. The description is fit for an event or a container's status.
struct RuntimeFailure: Error, Equatable, CustomStringConvertible {
  var description: String
  var reason: RuntimeResult.ErrorReason?

  init(_ description: String, reason: RuntimeResult.ErrorReason? = nil) {
    self.description = description
    self.reason = reason
  }

  /// Keeps the reason of an error that has one.
  init(_ error: any Error, reason: RuntimeResult.ErrorReason? = nil) {
    let known = error as? RuntimeFailure
    self.init((error as? GRPCStatus)?.message ?? "\(error)", reason: known?.reason ?? reason)
  }
}
