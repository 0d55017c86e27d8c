internal import MetricTypes

/// A family of cAdvisor's that has series for each cgroup.
struct CadvisorFamily: Sendable {
  typealias Field = CgroupSample.Field

  enum Source: Sendable {
    /// A series for each field, with further labels. A name that ends in `_seconds_total` converts nanoseconds.
    case fields([(field: Field, labels: String)])
    case devices(DeviceCounters.Field)
    case interfaces(@Sendable (InterfaceCounters) -> UInt64)
    case fileSystems(@Sendable (NodeSnapshot.FileSystem) -> Int)
    case startTime, time
  }

  let name: [UInt8]
  let header: [UInt8]
  let source: Source
  let isInSeconds: Bool

  private init(_ suffix: String, _ source: Source, _ help: String, kind: MetricText.Kind? = nil) {
    var text = MetricText()
    text.family("container_" + suffix, kind ?? (suffix.hasSuffix("_total") ? .counter : .gauge), help)
    name = Array(("container_" + suffix).utf8)
    header = text.bytes
    self.source = source
    isInSeconds = suffix.hasSuffix("_seconds_total")
  }

  private init(_ suffix: String, field: Field, _ help: String, kind: MetricText.Kind? = nil) {
    self.init(suffix, .fields([(field, "")]), help, kind: kind)
  }

  static let all = [cpu, memory, storage, network, pressure, limits, others].flatMap { $0 }

  private static let cpu: [Self] = [
    Self("cpu_usage_seconds_total", .fields([(.cpuTime, #",cpu="total""#)]), "CPU time used."),
    Self("cpu_user_seconds_total", field: .userTime, "CPU time used in user mode."),
    Self("cpu_system_seconds_total", field: .systemTime, "CPU time used in the kernel."),
    Self("cpu_cfs_periods_total", field: .periods, "Periods of the CPU quota in which something ran."),
    Self("cpu_cfs_throttled_periods_total", field: .throttledPeriods, "Periods in which the quota ran out."),
    Self("cpu_cfs_throttled_seconds_total", field: .throttledTime, "Time spent waiting for the next period."),
  ]

  private static let faults: [(field: Field, labels: String)] = [
    (.ownPageFaults, #",failure_type="pgfault",scope="container""#),
    (.pageFaults, #",failure_type="pgfault",scope="hierarchy""#),
    (.ownMajorPageFaults, #",failure_type="pgmajfault",scope="container""#),
    (.majorPageFaults, #",failure_type="pgmajfault",scope="hierarchy""#),
  ]

  private static let memory: [Self] = [
    Self("memory_usage_bytes", field: .memoryUsage, "Memory in use, with all of the page cache."),
    Self("memory_max_usage_bytes", field: .peakMemoryUsage, "The most memory that has been in use."),
    Self("memory_working_set_bytes", field: .workingSet, "Memory in use, less the inactive page cache."),
    Self("memory_rss", field: .rss, "Bytes of anonymous memory."),
    Self("memory_cache", field: .cache, "Bytes of page cache."),
    Self("memory_swap", field: .swap, "Bytes in swap."),
    Self("memory_mapped_file", field: .mappedFiles, "Bytes of page cache that are mapped."),
    Self("memory_kernel_usage", field: .kernelMemory, "Bytes of the kernel's memory."),
    Self("memory_total_active_file_bytes", field: .activeFiles, "Active page cache."),
    Self("memory_total_inactive_file_bytes", field: .inactiveFiles, "Inactive page cache."),
    Self("memory_failcnt", field: .limitHits, "Times that memory has reached its limit.", kind: .counter),
    Self("memory_failures_total", .fields(faults), "Page faults."),
    Self("oom_events_total", field: .oomKills, "Processes killed for lack of memory."),
  ]

  private static let storage: [Self] = [
    Self("fs_reads_total", .devices(.reads), "Reads from the block device."),
    Self("fs_reads_bytes_total", .devices(.readBytes), "Bytes read from the block device."),
    Self("fs_writes_total", .devices(.writes), "Writes to the block device."),
    Self("fs_writes_bytes_total", .devices(.writtenBytes), "Bytes written to the block device."),
    Self("fs_usage_bytes", .fileSystems { $0.usedBytes }, "Used space; of a container, its writable layer."),
    Self("fs_limit_bytes", .fileSystems { $0.capacityBytes }, "Size of the file system."),
    Self("fs_inodes_total", .fileSystems { $0.inodes }, "Inodes of the file system.", kind: .gauge),
    Self("fs_inodes_free", .fileSystems { $0.inodesFree }, "Free inodes of the file system."),
  ]

  private static let network: [Self] = [
    Self("network_receive_bytes_total", .interfaces { $0.received.bytes }, "Bytes received."),
    Self("network_receive_packets_total", .interfaces { $0.received.packets }, "Packets received."),
    Self("network_receive_packets_dropped_total", .interfaces { $0.received.drops }, "Drops in receiving."),
    Self("network_receive_errors_total", .interfaces { $0.received.errors }, "Errors in receiving."),
    Self("network_transmit_bytes_total", .interfaces { $0.sent.bytes }, "Bytes sent."),
    Self("network_transmit_packets_total", .interfaces { $0.sent.packets }, "Packets sent."),
    Self("network_transmit_packets_dropped_total", .interfaces { $0.sent.drops }, "Drops in sending."),
    Self("network_transmit_errors_total", .interfaces { $0.sent.errors }, "Errors in sending."),
  ]

  private static let pressure: [Self] = [
    Self("pressure_cpu_waiting_seconds_total", field: .cpuWaiting, "Time that some task waited for CPU."),
    Self("pressure_cpu_stalled_seconds_total", field: .cpuStalled, "Time that all tasks waited for CPU."),
    Self("pressure_memory_waiting_seconds_total", field: .memoryWaiting, "Time that some waited for memory."),
    Self("pressure_memory_stalled_seconds_total", field: .memoryStalled, "Time that all waited for memory."),
    Self("pressure_io_waiting_seconds_total", field: .ioWaiting, "Time that some task waited for I/O."),
    Self("pressure_io_stalled_seconds_total", field: .ioStalled, "Time that all tasks waited for I/O."),
  ]

  private static let limits: [Self] = [
    Self("spec_cpu_shares", field: .cpuShares, "CPU weight, in the shares of cgroup v1."),
    Self("spec_cpu_period", field: .cpuPeriod, "Microseconds of a period of the CPU quota."),
    Self("spec_cpu_quota", field: .cpuQuota, "Microseconds of CPU time allowed in each period."),
    Self("spec_memory_limit_bytes", field: .memoryLimit, "Memory limit, or 0."),
    Self("spec_memory_swap_limit_bytes", field: .swapLimit, "Swap limit, in cgroup v1 with memory, or 0."),
    Self("spec_memory_reservation_limit_bytes", field: .memoryReservation, "Reserved memory, or 0."),
  ]

  private static let others: [Self] = [
    Self("processes", field: .processes, "Processes in the cgroup itself."),
    Self("threads", field: .threads, "Threads in the cgroup and below it."),
    Self("threads_max", field: .threadLimit, "Limit of threads, or 0."),
    Self("start_time_seconds", .startTime, "Unix time of the start."),
    Self("last_seen", .time, "Unix time of this measurement."),
  ]
}
