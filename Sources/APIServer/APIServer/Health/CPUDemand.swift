internal import Host

/// Tells whether this process is busy: it has filled half a core, or one of its threads has wanted to.
///
/// A starved process uses little CPU time, so a thread's wait for a core counts too.
struct CPUDemand {
  private var time = Clocks.monotonicSeconds()
  private var cpuTime = Clocks.cpuSeconds()
  /// By thread ID, the seconds for which each has run or waited to. It is read only while the result is needed.
  private var threads: [String: Double] = [:]

  /// Starts a new period.
  mutating func reset() { self = CPUDemand() }

  /// Judges the period since the last call or reset. Waits count only from the second call in a row.
  mutating func isBusy() -> Bool {
    let before = self
    reset()
    threads = Self.readThreads()
    let longest = threads.map { $1 - (before.threads[$0] ?? $1) }.max() ?? 0
    return max(cpuTime - before.cpuTime, longest) > (time - before.time) / 2
  }

  private static func readThreads() -> [String: Double] {
    var threads: [String: Double] = [:]
    for id in (try? Directories.names(in: "/proc/self/task")) ?? [] {
      // The first two fields are nanoseconds on a core and in a run queue (Linux's sched-stats.rst).
      guard let bytes = try? SmallFile.read("/proc/self/task/\(id)/schedstat") else { continue }
      let fields = String(decoding: bytes, as: UTF8.self).split(separator: " ").prefix(2)
      threads[id] = fields.compactMap { Double($0) }.reduce(0, +) / 1e9
    }
    return threads
  }
}
