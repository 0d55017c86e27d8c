import ContainerStatistics
import Testing

struct CgroupReaderTests {
  private static let disks = " 254       0 vda 1 2 3\n   7       1 loop1 0 0 0\n"
  /// What the files of both versions below come to.
  private static let common: Set = [
    #"cpu_usage_seconds_total{cpu="total"} 1.500002000"#, "cpu_user_seconds_total 1.200000000",
    "cpu_system_seconds_total 0.030000000", "cpu_cfs_periods_total 40", "cpu_cfs_throttled_periods_total 4",
    "cpu_cfs_throttled_seconds_total 0.000007000", "spec_cpu_shares 2", "spec_cpu_period 100000",
    "spec_cpu_quota 50000", "memory_usage_bytes 1000", "memory_max_usage_bytes 2000",
    "memory_working_set_bytes 900", "memory_rss 600", "memory_cache 300", "memory_swap 5",
    "memory_mapped_file 50", "memory_kernel_usage 60", "memory_total_active_file_bytes 200",
    "memory_total_inactive_file_bytes 100", "memory_failcnt 3", "oom_events_total 1",
    #"memory_failures_total{failure_type="pgfault",scope="container"} 70"#,
    #"memory_failures_total{failure_type="pgfault",scope="hierarchy"} 70"#,
    "spec_memory_limit_bytes 4096", "spec_memory_swap_limit_bytes 0", "spec_memory_reservation_limit_bytes 0",
    #"fs_reads_total{device="/dev/vda"} 2"#, #"fs_writes_total{device="/dev/vda"} 3"#,
    #"fs_reads_bytes_total{device="/dev/vda"} 1024"#, #"fs_writes_bytes_total{device="/dev/vda"} 1536"#,
    "processes 2", "threads 6", "threads_max 0", "last_seen 99",
  ]

  @Test func `the files of cgroup v1 become cAdvisor's series`() throws {
    let tree = try FileTree([
      "proc/diskstats": Self.disks, "cpu/c/cgroup.procs": "7\n8\n", "cpu/c/cpu.shares": "2\n",
      "cpu/c/cpu.cfs_period_us": "100000\n", "cpu/c/cpu.cfs_quota_us": "50000\n",
      "cpu/c/cpu.stat": "nr_periods 40\nnr_throttled 4\nthrottled_time 7000\n",
      "cpuacct/c/cpuacct.usage": "1500002000\n", "cpuacct/c/cpuacct.stat": "user 120\nsystem 3\n",
      "memory/c/memory.stat": "cache 1\nrss 1\npgfault 70\ntotal_cache 300\ntotal_rss 600\ntotal_rss_huge 1\n"
        + "total_mapped_file 50\ntotal_swap 5\ntotal_pgfault 70\ntotal_inactive_file 100\ntotal_active_file 200\n",
      "memory/c/memory.usage_in_bytes": "1000\n", "memory/c/memory.max_usage_in_bytes": "2000\n",
      "memory/c/memory.kmem.usage_in_bytes": "60\n", "memory/c/memory.failcnt": "3\n",
      "memory/c/memory.limit_in_bytes": "4096\n",
      "memory/c/memory.memsw.limit_in_bytes": "9223372036854771712\n",
      "memory/c/memory.soft_limit_in_bytes": "9223372036854771712\n",
      "memory/c/memory.oom_control": "oom_kill_disable 0\nunder_oom 0\noom_kill 1\n",
      "pids/c/pids.current": "6\n", "pids/c/pids.max": "max\n",
      "blkio/c/blkio.throttle.io_serviced_recursive": "254:0 Read 2\n254:0 Write 3\n254:0 Total 5\nTotal 5\n",
      "blkio/c/blkio.throttle.io_service_bytes_recursive": "254:0 Read 1024\n254:0 Write 1536\nTotal 2560\n",
    ])

    #expect(tree.series(of: "/c", isV2: false).symmetricDifference(Self.common) == [])
  }

  @Test func `the files of cgroup v2 become the same series, and those of pressure`() throws {
    let tree = try FileTree([
      "proc/diskstats": Self.disks, "c/cgroup.procs": "7\n8\n", "c/cpu.weight": "1\n",
      "c/cpu.max": "50000 100000\n",
      "c/cpu.stat":
        "usage_usec 1500002\nuser_usec 1200000\nsystem_usec 30000\nnr_periods 40\nnr_throttled 4\n"
        + "throttled_usec 7\n",
      "c/memory.stat": "anon 600\nfile 300\nkernel 60\nkernel_stack 1\nfile_mapped 50\ninactive_file 100\n"
        + "active_file 200\npgfault 70\n",
      "c/memory.current": "1000\n", "c/memory.peak": "2000\n", "c/memory.max": "4096\n",
      "c/memory.min": "0\n",
      "c/memory.swap.current": "5\n", "c/memory.swap.max": "max\n",
      "c/memory.events": "low 0\nhigh 0\nmax 3\noom 2\noom_kill 1\n", "c/pids.current": "6\n",
      "c/pids.max": "max\n", "c/io.stat": "7:1 254:0 rbytes=1024 wbytes=1536 rios=2 wios=3 dbytes=0 dios=0\n",
      "c/io.pressure": "some avg10=0.10 avg60=0.00 avg300=0.00 total=12\n"
        + "full avg10=0.00 avg60=0.00 avg300=0.00 total=11\n",
    ])
    let pressure = [
      "pressure_io_waiting_seconds_total 0.000012000", "pressure_io_stalled_seconds_total 0.000011000",
    ]

    #expect(tree.series(of: "/c", isV2: true).symmetricDifference(Self.common.union(pressure)) == [])
  }

  @Test func `a cgroup that may not swap differs from one without a limit`() throws {
    let tree = try FileTree([
      "a/memory.swap.max": "0\n", "b/memory.swap.max": "4096\n", "c/memory.swap.max": "max\n",
    ])
    let reader = tree.reader(isV2: true)

    let limits = ["/a", "/b", "/c"].map { reader.sample(of: $0, .basic)?[.finiteSwapLimit] }

    #expect(limits == [0, 4096, nil])
  }

  @Test func `a cgroup without a quota has no series of throttling`() throws {
    let tree = try FileTree([
      "c/cpu.max": "max 100000\n", "c/cpu.stat": "nr_periods 0\n", "cpu/c/cpu.cfs_quota_us": "-1\n",
      "cpu/c/cpu.stat": "nr_periods 0\n",
    ])

    #expect(tree.series(of: "/c", isV2: true) == ["spec_cpu_period 100000", "last_seen 99"])
    #expect(tree.series(of: "/c", isV2: false) == ["last_seen 99"])
  }

  @Test func `the root of v2 has its usage from its statistics, and a cgroup that is gone has none`() throws {
    let tree = try FileTree(["memory.stat": "anon 600\nfile 300\ninactive_file 100\n"])

    #expect(tree.reader(isV2: true).sample(of: "", .basic)?[.workingSet] == 800)
    #expect(tree.reader(isV2: true).sample(of: "/gone", .all) == nil)
  }

  @Test func `malformed and extreme numbers are left out or bounded`() throws {
    let tree = try FileTree([
      "c/memory.current": "10\n",
      "c/memory.stat": "anon\n\nfile -1\ninactive_file 18446744073709551615\nkernel 1x",
      "c/memory.peak": "18446744073709551616\n", "c/cpu.weight": "0\n", "c/io.stat": "rios=1 8: 8:0 wios=",
      "c/cpu.pressure": "some\n", "c/pids.current": "",
    ])

    #expect(
      tree.series(of: "/c", isV2: true) == [
        "memory_usage_bytes 10", "memory_working_set_bytes 0",
        "memory_total_inactive_file_bytes 18446744073709551615", "last_seen 99",
      ])
  }

  @Test func `a list of processes is read beyond a page, and below a scope of crun`() throws {
    let tree = try FileTree([
      "a/cgroup.procs": "0\n" + (1...3000).map { "\($0)\n" }.joined(), "b.scope/cgroup.procs": "",
      "b.scope/container/cgroup.procs": "42\n",
    ])
    let reader = tree.reader(isV2: true)

    #expect(["/a", "/b.scope"].map { reader.sample(of: $0, .all)?[.processes] } == [3001, 1])
    #expect(["/a", "/b.scope", "/c"].map(reader.process(in:)) == [1, 42, nil])
  }

  @Test func `interfaces are those of the process, without loopback and links to pods, up to a limit`() throws
  {
    let rows = ["    lo", "vethab", "  eth0", "  net1", "  net2"].map {
      "\($0):10 2 3 4 0 0 0 0   50 6 7 8 0 0 0 0\n"
    }
    let tree = try FileTree([
      "proc/7/net/dev": "Inter-| Receive | Transmit\n face |bytes packets\n" + rows.joined()
    ])

    let interfaces = tree.reader(isV2: true).interfaces(of: 7, limit: 2)

    #expect(interfaces.map(\.name) == ["eth0", "net1"])
    #expect(interfaces.first?.received == .init(bytes: 10, packets: 2, errors: 3, drops: 4))
    #expect(interfaces.first?.sent == .init(bytes: 50, packets: 6, errors: 7, drops: 8))
  }
}
