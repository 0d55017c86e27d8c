internal import Host

/// How much CPU time this process has used and waited for, as of one moment.
struct CPUDemand {
  /// All are in seconds.
  var time = Clocks.monotonicSeconds()
  var cpuTime = Clocks.cpuSeconds()
  /// By thread ID, how long each has run or waited to. It may be left empty, because reading it costs more.
  var threads: [String: Double] = [:]

  /// Whether the process has filled half a core, or one of its threads has wanted to. A starved process uses little
  /// CPU time, so the wait for a core counts too.
  func isBusy(since before: CPUDemand) -> Bool {
    let longest = threads.map { $1 - (before.threads[$0] ?? $1) }.max() ?? 0
    return max(cpuTime - before.cpuTime, longest) > (time - before.time) / 2
  }

  static func readThreads() -> [String: Double] {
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
