/// The counters and limits of one cgroup at one time, the same for cgroup v1 and v2.
package struct CgroupSample: Equatable, Sendable {
  /// Times are in nanoseconds and sizes in bytes. A limit of 0 is none.
  package enum Field: Int, CaseIterable, Sendable {
    case cpuTime, userTime, systemTime, periods, throttledPeriods, throttledTime
    /// The period and the quota are in microseconds.
    case cpuShares, cpuPeriod, cpuQuota
    case memoryUsage, peakMemoryUsage, workingSet, rss, cache, swap, mappedFiles, kernelMemory
    case activeFiles, inactiveFiles, limitHits, oomKills
    case pageFaults, majorPageFaults
    /// Without those of the cgroups below. Only v1 tells them apart.
    case ownPageFaults, ownMajorPageFaults
    case memoryLimit, swapLimit, memoryReservation
    /// Unlike `swapLimit`, it is nil for no limit, and 0 for a cgroup that may not swap.
    case finiteSwapLimit
    /// Processes are those of the cgroup itself. Threads include those of the cgroups below.
    case processes, firstProcess, threads, threadLimit
    /// For how long some of the tasks have waited for the resource, and for how long all at once.
    case cpuWaiting, cpuStalled, memoryWaiting, memoryStalled, ioWaiting, ioStalled
  }

  private var values = [UInt64?](repeating: nil, count: Field.allCases.count)
  package var devices: [DeviceCounters] = []

  package init() {}

  /// Nil if it was not read, or if the kernel does not count it.
  package subscript(field: Field) -> UInt64? {
    get { values[field.rawValue] }
    set { values[field.rawValue] = newValue }
  }

  /// Fills in what follows from several files. Call it once, after the last one.
  mutating func complete() {
    // The root of v2 has only the statistics.
    if self[.memoryUsage] == nil, let rss = self[.rss] { self[.memoryUsage] = rss &+ (self[.cache] ?? 0) }
    if let usage = self[.memoryUsage] { self[.workingSet] = usage - min(usage, self[.inactiveFiles] ?? 0) }
    guard self[.cpuQuota] ?? 0 == 0 else { return }
    // Dashboards divide by these, and take their presence for a limit.
    for field in [Field.cpuQuota, .periods, .throttledPeriods, .throttledTime] { self[field] = nil }
  }
}

package struct DeviceNumber: Hashable, Sendable {
  package var major: UInt64
  package var minor: UInt64

  package init(major: UInt64, minor: UInt64) {
    self.major = major
    self.minor = minor
  }

  /// Takes `st_dev`, whose layout makedev(3) defines.
  package init(packed: UInt64) {
    major = (packed >> 8) & 0xfff | (packed >> 32) & 0xffff_f000
    minor = packed & 0xff | (packed >> 12) & 0xffff_ff00
  }
}

/// A cgroup's traffic with one block device.
package struct DeviceCounters: Equatable, Sendable {
  package enum Field: Int, CaseIterable, Sendable {
    case reads, writes, readBytes, writtenBytes
  }

  package let device: DeviceNumber
  private var values = SIMD4<UInt64>()

  init(device: DeviceNumber) { self.device = device }

  package subscript(field: Field) -> UInt64 {
    get { values[field.rawValue] }
    set { values[field.rawValue] = newValue }
  }
}
