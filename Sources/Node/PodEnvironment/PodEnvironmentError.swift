/// Why a volume or a container's configuration can't be made. The description is fit for an event or a status.
package struct PodEnvironmentError: Error, Equatable, CustomStringConvertible {
  package enum Kind: Sendable {
    case failure
    /// A volume is still on its way, and the call should be repeated.
    case pending
    /// The node cannot attach one more volume.
    case attachmentLimit
  }

  package var description: String
  package internal(set) var kind = Kind.failure
  /// The next update of a watch may end the error.
  var awaitsWatch = false
  /// The value of `errno`, or 0 if no system call failed.
  var code: Int32 = 0

  init(_ description: String, awaitsWatch: Bool = false) {
    self.description = description
    self.awaitsWatch = awaitsWatch
  }

  func prefixed(_ context: String) -> Self {
    var error = self
    error.description = "\(context): \(description)"
    return error
  }

  /// Adds upstream's words for a volume that failed, which tools look for in FailedMount events.
  func inVolume(_ name: String) -> Self { prefixed("MountVolume.SetUp failed for volume \"\(name)\" ") }
}
