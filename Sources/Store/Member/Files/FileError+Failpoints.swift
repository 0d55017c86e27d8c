internal import Failpoints
internal import Host

extension FileError {
  /// If the failpoint is set to fail, throws the error that the system call after it would have caused.
  @inline(__always)
  static func reach(_ point: Failpoint, _ action: String, _ path: String) throws(FileError) {
    guard let code = Failpoints.failure(at: point) else { return }
    throw FileError(action: action, path: path, errno: code)
  }
}
