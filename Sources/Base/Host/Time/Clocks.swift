import Glibc

/// The clocks of the operating system.
package enum Clocks {
  package static func monotonicNanoseconds() -> UInt64 { nanoseconds(of: CLOCK_MONOTONIC) }

  /// The monotonic clock, in the form that deciding code takes as its `now`.
  package static var uptime: Duration { .nanoseconds(monotonicNanoseconds()) }

  package static func monotonicSeconds() -> Double { Double(monotonicNanoseconds()) / 1e9 }

  /// Nanoseconds since 1970.
  package static func realtimeNanoseconds() -> UInt64 { nanoseconds(of: CLOCK_REALTIME) }

  /// The user and system CPU time of all threads of this process.
  package static func cpuNanoseconds() -> UInt64 { nanoseconds(of: CLOCK_PROCESS_CPUTIME_ID) }

  /// The same of the calling thread. Unlike the monotonic clock, it takes a system call.
  package static func threadCPUNanoseconds() -> UInt64 { nanoseconds(of: CLOCK_THREAD_CPUTIME_ID) }

  package static func cpuSeconds() -> Double { Double(cpuNanoseconds()) / 1e9 }

  private static func nanoseconds(of clock: clockid_t) -> UInt64 {
    var time = timespec()
    clock_gettime(clock, &time)
    return UInt64(time.tv_sec) &* 1_000_000_000 &+ UInt64(time.tv_nsec)
  }
}
