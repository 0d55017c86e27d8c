internal import MetricTypes

#if canImport(Glibc)
  internal import Glibc
#endif

/// The memory of this process and of its allocator.
enum ProcessMemory {
  private typealias Control =
    @convention(c) (
      UnsafePointer<CChar>, UnsafeMutableRawPointer?, UnsafeMutablePointer<Int>?, UnsafeMutableRawPointer?,
      Int
    ) -> Int32

  /// jemalloc's `mallctl`, whose signature `Control` is. Debug builds use the system's allocator and have none.
  private static let control = dlsym(nil, "mallctl").map { unsafeBitCast($0, to: Control.self) }
  /// `MALLCTL_ARENAS_ALL`.
  private static let allArenas = 4096

  /// Returns 0 if /proc is not mounted.
  static func residentBytes() -> Int {
    Int(ProcessMetrics.residentBytes() ?? 0)
  }

  /// Returns the pages to the system that have been free for the allocator's decay time.
  static func decay() {
    _ = control?("arena.\(allArenas).decay", nil, nil, nil, 0)
  }

  /// Returns all free pages to the system.
  static func purge() {
    _ = control?("thread.tcache.flush", nil, nil, nil, 0)
    _ = control?("arena.\(allArenas).purge", nil, nil, nil, 0)
  }
}
