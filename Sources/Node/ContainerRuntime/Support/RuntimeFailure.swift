internal import HTTP2
internal import Kubelet
internal import PodEnvironment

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
    let known: RuntimeResult.ErrorReason? =
      switch (error as? PodEnvironmentError)?.kind {
      case .pending: .volumesPending
      case .attachmentLimit: .attachmentLimit
      case .failure, nil: (error as? RuntimeFailure)?.reason
      }
    self.init((error as? GRPCStatus)?.message ?? "\(error)", reason: known ?? reason)
  }
}
