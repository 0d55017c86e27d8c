/// The exit codes that `tern --help` documents. Those from 64 on are the ones of sysexits.h.
package enum ExitStatus: Int32, Sendable {
  case failure = 1
  case usage = 64
  /// Something on disk could not be read.
  case unreadable = 74
  /// The same command will work once another process has exited.
  case busy = 75
  case configuration = 78
}

/// An error that ends a command. The command line prints the message and exits with the status.
package struct CommandFailure: Error, CustomStringConvertible {
  /// Empty if the failure has been reported already.
  package var description: String
  package var status: ExitStatus

  package init(_ description: String = "", status: ExitStatus = .failure) {
    self.description = description
    self.status = status
  }
}
