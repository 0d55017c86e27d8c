internal import Glibc
package import KubeObject

extension Timestamp {
  /// By the system's clock.
  package static func now() -> Timestamp {
    var time = timespec()
    clock_gettime(CLOCK_REALTIME, &time)
    return Timestamp(seconds: Int64(time.tv_sec), nanoseconds: time.tv_nsec)
  }
}
