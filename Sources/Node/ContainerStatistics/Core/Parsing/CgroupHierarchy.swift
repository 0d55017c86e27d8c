/// A tree of cgroups, and the files that are read in each of its directories.
struct CgroupHierarchy: Sendable {
  /// Below the mount point.
  let directory: String
  let files: [CgroupFile]

  static let processes = CgroupFile("cgroup.procs", .processes)

  /// The first has every cgroup, and lists its processes.
  static let v1 = [
    CgroupHierarchy(
      directory: "/cpu",
      files: [
        processes, CgroupFile("cpu.shares", .number(.cpuShares)),
        CgroupFile("cpu.cfs_period_us", .number(.cpuPeriod)),
        CgroupFile("cpu.cfs_quota_us", .limit(.cpuQuota)),
        CgroupFile("cpu.stat", .table(throttling + [.init("throttled_time", .throttledTime)])),
      ]),
    CgroupHierarchy(
      directory: "/cpuacct",
      files: [
        CgroupFile("cpuacct.usage", .number(.cpuTime), isBasic: true),
        CgroupFile(
          "cpuacct.stat",
          .table([.init("user", .userTime, times: tick), .init("system", .systemTime, times: tick)])),
      ]),
    CgroupHierarchy(
      directory: "/memory",
      files: [
        CgroupFile("memory.stat", .table(memoryV1), isBasic: true),
        CgroupFile("memory.usage_in_bytes", .number(.memoryUsage), isBasic: true),
        CgroupFile("memory.limit_in_bytes", .limit(.memoryLimit), isBasic: true),
        CgroupFile("memory.max_usage_in_bytes", .number(.peakMemoryUsage)),
        CgroupFile("memory.kmem.usage_in_bytes", .number(.kernelMemory)),
        CgroupFile("memory.failcnt", .number(.limitHits)),
        CgroupFile(
          "memory.memsw.limit_in_bytes", .limit(.swapLimit, finite: .finiteSwapLimit), isBasic: true),
        CgroupFile("memory.soft_limit_in_bytes", .limit(.memoryReservation)),
        CgroupFile("memory.oom_control", .table([.init("oom_kill", .oomKills)])),
      ]),
    CgroupHierarchy(directory: "/pids", files: threads),
    CgroupHierarchy(
      directory: "/blkio",
      files: [
        CgroupFile("blkio.throttle.io_serviced_recursive", .devices([("Read", .reads), ("Write", .writes)])),
        CgroupFile(
          "blkio.throttle.io_service_bytes_recursive",
          .devices([("Read", .readBytes), ("Write", .writtenBytes)])),
      ]),
  ]

  static let v2 = [
    CgroupHierarchy(
      directory: "",
      files: threads + [
        processes, CgroupFile("cpu.stat", .table(throttling + cpuV2), isBasic: true),
        CgroupFile("cpu.weight", .weight), CgroupFile("cpu.max", .quotaAndPeriod),
        CgroupFile("memory.stat", .table(memoryV2), isBasic: true),
        CgroupFile("memory.current", .number(.memoryUsage), isBasic: true),
        CgroupFile("memory.max", .limit(.memoryLimit), isBasic: true),
        CgroupFile("memory.peak", .number(.peakMemoryUsage)),
        CgroupFile("memory.min", .limit(.memoryReservation)),
        CgroupFile("memory.swap.current", .number(.swap), isBasic: true),
        CgroupFile("memory.swap.max", .limit(.swapLimit, finite: .finiteSwapLimit), isBasic: true),
        CgroupFile("memory.events", .table([.init("max", .limitHits), .init("oom_kill", .oomKills)])),
        CgroupFile(
          "io.stat",
          .devices([("rios", .reads), ("wios", .writes), ("rbytes", .readBytes), ("wbytes", .writtenBytes)])),
        CgroupFile("cpu.pressure", .pressure(waiting: .cpuWaiting, stalled: .cpuStalled)),
        CgroupFile("memory.pressure", .pressure(waiting: .memoryWaiting, stalled: .memoryStalled)),
        CgroupFile("io.pressure", .pressure(waiting: .ioWaiting, stalled: .ioStalled)),
      ])
  ]

  /// The nanoseconds of a tick. `USER_HZ` is 100 on all of our architectures.
  private static let tick: UInt64 = 10_000_000

  private static let threads = [
    CgroupFile("pids.current", .number(.threads), isBasic: true),
    CgroupFile("pids.max", .limit(.threadLimit)),
  ]

  private static let throttling: [CgroupFile.Key] = [
    .init("nr_periods", .periods), .init("nr_throttled", .throttledPeriods),
  ]

  private static let cpuV2: [CgroupFile.Key] = [
    .init("usage_usec", .cpuTime, times: 1000), .init("user_usec", .userTime, times: 1000),
    .init("system_usec", .systemTime, times: 1000), .init("throttled_usec", .throttledTime, times: 1000),
  ]

  private static let memoryV1: [CgroupFile.Key] = [
    .init("total_rss", .rss), .init("total_cache", .cache), .init("total_swap", .swap),
    .init("total_mapped_file", .mappedFiles), .init("total_active_file", .activeFiles),
    .init("total_inactive_file", .inactiveFiles), .init("total_pgfault", .pageFaults),
    .init("total_pgmajfault", .majorPageFaults), .init("pgfault", .ownPageFaults),
    .init("pgmajfault", .ownMajorPageFaults),
  ]

  private static let memoryV2: [CgroupFile.Key] = [
    .init("anon", .rss), .init("file", .cache), .init("kernel", .kernelMemory),
    .init("file_mapped", .mappedFiles), .init("active_file", .activeFiles),
    .init("inactive_file", .inactiveFiles), .init("pgfault", .pageFaults),
    .init("pgmajfault", .majorPageFaults), .init("pgfault", .ownPageFaults),
    .init("pgmajfault", .ownMajorPageFaults),
  ]
}
