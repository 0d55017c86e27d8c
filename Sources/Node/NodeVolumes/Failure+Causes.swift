internal import CSI
internal import HTTP2
internal import KubeObject
internal import Programs
internal import VolumeManager

extension VolumeCall.Failure {
  /// Errors of files and of the API come before the driver or the program is called, and so are final.
  init(_ error: any Error) {
    switch error {
    case let failure as Self: self = failure
    case let status as GRPCStatus:
      self.init(status.goDescription, isFinal: status.code.isFinal || status.isUnprocessed)
    case let status as APIStatus: self.init(status.message, isFinal: true)
    case let failure as Program.Failure: self.init(failure.description, isFinal: failure.exitCode != nil)
    default: self.init("\(error)", isFinal: true)
    }
  }
}
