internal import Glibc

/// The process as Linux's `/proc` describes it.
package enum ProcessMetrics {
  /// For a page that has no registry of its own.
  package static func write(into text: inout MetricText) {
    let registry = MetricsRegistry()
    register(in: registry)
    registry.write(into: &text)
  }

  package static func register(in registry: MetricsRegistry) {
    registry.register("process_resident_memory_bytes", "Resident memory in bytes.", .gauge) {
      "\(residentBytes() ?? 0)"
    }
    registry.register("process_virtual_memory_bytes", "Virtual memory in bytes.", .gauge) {
      "\(bytes(inField: 0) ?? 0)"
    }
    registry.register("process_start_time_seconds", "When the process started, in Unix time.", .gauge) {
      "\(startTime ?? 0)"
    }
    registry.register("process_cpu_seconds_total", "User and system CPU time in seconds.", .counter) {
      "\(cpuSeconds())"
    }
    registry.register("process_open_fds", "Open file descriptors.", .gauge) { "\(openDescriptors() ?? 0)" }
    registry.register("process_max_fds", "Maximum number of open file descriptors.", .gauge) {
      var limit = rlimit()
      guard getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 else { return "0" }
      return "\(limit.rlim_cur)"
    }
  }

  package static func residentBytes() -> UInt64? { bytes(inField: 1) }

  /// It is computed once, so that a step of the clock does not look like a restart.
  private static let startTime: Double? = {
    // The start is the 22nd field, in ticks since the boot. The second is the name, which may contain anything.
    guard let fields = firstLine(of: "/proc/self/stat")?.split(separator: ")").last?.split(separator: " "),
      fields.count > 19, let ticks = Double(fields[19])
    else { return nil }
    func seconds(_ clock: clockid_t) -> Double {
      var time = timespec()
      clock_gettime(clock, &time)
      return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
    }
    return seconds(CLOCK_REALTIME) - seconds(CLOCK_BOOTTIME) + ticks / Double(sysconf(Int32(_SC_CLK_TCK)))
  }()

  private static func bytes(inField index: Int) -> UInt64? {
    guard let fields = firstLine(of: "/proc/self/statm")?.split(separator: " "), fields.count > index,
      let pages = UInt64(fields[index])
    else { return nil }
    return pages * UInt64(max(0, sysconf(Int32(_SC_PAGESIZE))))
  }

  private static func firstLine(of path: String) -> String? {
    guard let file = fopen(path, "r") else { return nil }
    defer { fclose(file) }
    var line = [CChar](repeating: 0, count: 512)
    guard fgets(&line, Int32(line.count), file) != nil else { return nil }
    return String(decoding: line.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
  }

  private static func cpuSeconds() -> Double {
    var usage = rusage()
    guard getrusage(__rusage_who_t(RUSAGE_SELF.rawValue), &usage) == 0 else { return 0 }
    func seconds(_ time: timeval) -> Double { Double(time.tv_sec) + Double(time.tv_usec) / 1e6 }
    return seconds(usage.ru_utime) + seconds(usage.ru_stime)
  }

  private static func openDescriptors() -> Int? {
    guard let directory = opendir("/proc/self/fd") else { return nil }
    defer { closedir(directory) }
    var count = 0
    while readdir(directory) != nil { count += 1 }
    // Less ".", "..", and the directory's own.
    return count - 3
  }
}
