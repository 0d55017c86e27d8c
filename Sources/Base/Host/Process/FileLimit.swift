import Glibc

/// The limit on the number of open file descriptors of this process (`ulimit -n`).
package enum FileLimit {
  /// The soft limit, which is the one in force.
  package static var current: Int { Int(clamping: limits.rlim_cur) }

  /// Raises the soft limit to the hard limit, and returns the limit in force. Most systems start processes
  /// with a soft limit of 1024, for the sake of programs that use select(2).
  @discardableResult
  package static func raise() -> Int {
    var raised = limits
    raised.rlim_cur = raised.rlim_max
    setrlimit(resource, &raised)
    return current
  }

  private static let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)

  private static var limits: rlimit {
    var limits = rlimit()
    getrlimit(resource, &limits)
    return limits
  }
}
