import ArgumentParser
import CommandSupport
import Console
import EtcdClient
import FailoverTest
import FoundationEssentials
import Glibc
import Host
import LoadGenerator
import NIOCore
import StoreAdministration

extension BenchPlan.Workload: ExpressibleByArgument {}
extension BenchPlan.KeyDistribution: ExpressibleByArgument {}
extension BenchPlan.Consistency: ExpressibleByArgument {}

struct BenchCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "bench",
    abstract: "Benchmark the cluster, or any etcd v3 endpoint.",
    discussion: """
      It measures the cluster that \(ProgramName.quoting("status")) shows, and first prints which store that is. Another \
      store, such as an etcd on port 2379, is measured only if --endpoints names it.

      Workloads:
        put     puts
        range   single-key reads; all keys are written first
        txn     transactions with one comparison and one put
        mixed   reads and puts, in the proportion given by --read-ratio
        watch   puts, timed until each of the --watchers receives the event
        lease   alternating lease grants and revocations

      --sweep runs the workload with 1, 4, 16, 64, 256 and 1000 clients, on up to 100 connections to the \
      leader, and prints rate and latency as a table and a chart. --peer-etcd adds a temporary cluster of three \
      etcd members with default settings, whose data is in TMPDIR or /var/tmp.

      Without --rate the load is a closed loop: each client sends its next request when it has the previous \
      response. With --rate it is an open loop: requests arrive at that rate regardless of responses, and \
      latency is measured from arrival, so a stall counts against every request that it delays.

      Each client uses one connection. The connections are spread over the endpoints, and each moves to the \
      next if it is closed. Endpoints that do not respond at the start are reported and skipped.

      The timeline in --output json has the operation count, p50 and p99 (in microseconds) for each second.

      Keys have the prefix "bench/" and remain in the store afterwards.

      \(DurationArgument.help)
      """)

  @Argument(help: "Workload to run.")
  var workload: BenchPlan.Workload

  @OptionGroup var target: TargetOptions

  @Flag(help: "Measure with 1 to 1000 clients in turn, which takes about 30 seconds.")
  var sweep = false

  @Flag(help: "Also measure a three-member etcd cluster, for comparison. Requires --sweep.")
  var peerEtcd = false

  @Option(
    help: ArgumentHelp("The executable for --peer-etcd. Defaults to the etcd in PATH.", valueName: "file"),
    completion: .file())
  var etcd: String?

  @Option(help: ArgumentHelp("Number of connections.", valueName: "count"))
  var connections = 1

  @Option(
    help: ArgumentHelp(
      "Number of clients, spread over the connections. Each has one request in flight.", valueName: "count"))
  var clients = 1

  @Option(help: ArgumentHelp("Number of watchers in the `watch` workload.", valueName: "count"))
  var watchers = 100

  @Option(help: ArgumentHelp("Requests per second. Selects an open loop.", valueName: "number"))
  var rate: Double?

  @Option(help: ArgumentHelp("Key size.", valueName: "bytes"))
  var keySize = 32

  @Option(help: ArgumentHelp("Value size.", valueName: "bytes"))
  var valueSize = 256

  @Option(help: ArgumentHelp("Number of distinct keys.", valueName: "count"))
  var keys = 10_000

  @Option(help: "Distribution of key accesses.")
  var keyDistribution = BenchPlan.KeyDistribution.uniform

  @Option(help: "Consistency of reads.")
  var consistency = BenchPlan.Consistency.linearizable

  @Option(
    help: ArgumentHelp("Fraction of reads in the `mixed` workload, from 0 to 1.", valueName: "fraction"))
  var readRatio = 0.9

  @Option(
    help: ArgumentHelp(
      "Length of the measurement. (default: 10s, or 4s for each step of a sweep)", valueName: "duration"))
  var duration: DurationArgument?

  @Option(help: ArgumentHelp("Measure this many requests instead of a duration.", valueName: "number"))
  var total: Int?

  @Option(help: ArgumentHelp("Length of the warm-up before the measurement.", valueName: "duration"))
  var warmup: DurationArgument = 1

  @Option(help: ArgumentHelp("Request timeout.", valueName: "duration"))
  var timeout: DurationArgument = 30

  @Option(help: ArgumentHelp("Number of load generator threads.", valueName: "count"))
  var threads = 1

  @Option(help: "Random seed. The same seed selects the same keys.")
  var seed: UInt64 = 1

  @Flag(inversion: .prefixedNo, help: "Write all keys before the `range` and `mixed` workloads.")
  var preload = true

  @Option(
    name: .shortAndLong,
    help: ArgumentHelp("Output format. JSON is one object on standard output.", valueName: "format"))
  var output = OutputFormat.text

  @Option(
    help: ArgumentHelp("Plot throughput and latency percentiles to this SVG file.", valueName: "file"),
    completion: .file())
  var plot: String?

  func validate() throws {
    guard sweep || !peerEtcd else { throw ValidationError("--peer-etcd requires --sweep") }
    guard peerEtcd || etcd == nil else { throw ValidationError("--etcd requires --peer-etcd") }
    guard !sweep || (clients == 1 && connections == 1 && rate == nil && plot == nil) else {
      throw ValidationError("--clients, --connections, --rate and --plot do not apply to --sweep")
    }
    _ = try plan(StoreAccess(endpoints: []))
  }

  func run() async throws {
    if peerEtcd { _ = try EtcdTarget.locate(etcd) }
    let measured = try await findStore()
    if sweep { return try await runSweep(measured) }
    let report = try await Benchmark.run(measured)
    if let plot {
      do {
        try BenchPlot.render(report).write(toFile: plot, atomically: true, encoding: .utf8)
      } catch {
        Message.printError("cannot write \(plot): \(error)")
      }
    }
    try output.print(report, text: BenchText.render(report, of: measured))
    if report.operations == 0 { throw ExitCode.failure }
  }

  private static let probeTimeout = TimeAmount.seconds(4)

  /// Members that are down refuse at once, so only a slow cluster uses up `--timeout`.
  private func probe() async throws -> (access: StoreAccess, members: [StoreIdentity]) {
    let patience = max(Self.probeTimeout, target.endpoints == nil ? TimeAmount(timeout.duration) : .zero)
    let notice = Task { [output] in
      try await Task.sleep(for: .seconds(2))
      output.progress("waiting for the members to respond")
    }
    defer { notice.cancel() }
    return try await target.identify(timeout: patience, writes: true)
  }

  /// Returns the plan for the members that respond. One that does not might belong to another store.
  private func findStore() async throws -> BenchPlan {
    let needsLeader = workload != .range || consistency == .linearizable || preload
    var deadline: ContinuousClock.Instant?
    let status = ProgramName.quoting("status")
    while true {
      let (access, members) = try await probe()
      // The benchmark itself reports why endpoints do not respond.
      guard target.endpoints == nil else { return try plan(access).measuring(members) }
      guard !members.isEmpty else {
        let survey = await ClusterSurvey.take(access, timeout: .seconds(1))
        throw CommandFailure(
          "no member has responded, so nothing was measured. Start the cluster with "
            + "\(ProgramName.quoting("up --detach")).\n\(StatusReport(survey).text())")
      }
      let responding = members.map(\.endpoint)
      if !needsLeader || !members.allSatisfy(\.lacksLeader) {
        for endpoint in access.endpoints where !responding.contains(endpoint) {
          Message.printError("no response from \(endpoint); using the other members")
        }
        return try plan(access.to(responding)).measuring(members)
      }
      let end = deadline ?? ContinuousClock.now + .seconds(5)
      deadline = end
      guard ContinuousClock.now < end else {
        throw CommandFailure(
          "the cluster has no leader, and \(members.count) of its \(access.endpoints.count) members respond. "
            + "Start those that \(status) shows as unreachable.")
      }
      try await Task.sleep(for: .milliseconds(250))
    }
  }

  private func runSweep(_ measured: BenchPlan) async throws {
    var plans = [measured]
    let peer = peerEtcd ? try EtcdTarget(executable: etcd) : nil
    defer { peer?.remove() }
    if let peer {
      Signals.ignoreBrokenPipes()
      Signals.watch(Signals.pipe([SIGTERM, SIGINT, SIGHUP])) { signal in
        peer.remove()
        _exit(128 + signal)
      }
      _ = try await Leadership.stable(in: peer.store)
      plans.append(
        try plan(peer.store).measuring(await StoreIdentity.ask(peer.store, timeout: Self.probeTimeout)))
    }
    let report = try await Sweep.run(plans, log: output.progress)
    try output.print(report, text: SweepText.summary(report))
    if report.hasEmptyStep { throw ExitCode.failure }
  }

  private func plan(_ store: StoreAccess) throws -> BenchPlan {
    func positive(_ value: Int, _ option: String) throws -> Int {
      guard value > 0 else { throw ValidationError("\(option) must be at least 1, not \(value)") }
      return value
    }
    func seconds(_ argument: DurationArgument, _ option: String, least: Double) throws -> TimeAmount {
      let value = argument.seconds
      guard value >= least, value < 1e6 else {
        throw ValidationError(
          "\(option) must be at least \(least) and less than 1000000 seconds, not \(value)")
      }
      return .nanoseconds(Int64(value * 1e9))
    }
    guard duration == nil || total == nil else {
      throw ValidationError("--duration and --total are mutually exclusive")
    }
    guard keySize >= BenchPlan.minKeySize, keySize <= 1 << 16 else {
      throw ValidationError("--key-size must be \(BenchPlan.minKeySize) to 65536 bytes, not \(keySize)")
    }
    let leastValue = workload == .watch ? 8 : 0
    guard valueSize >= leastValue, valueSize <= 64 << 20 else {
      throw ValidationError("--value-size must be \(leastValue) to 67108864 bytes, not \(valueSize)")
    }
    guard (0...1).contains(readRatio) else { throw ValidationError("--read-ratio must be from 0 to 1") }
    if let rate, !(rate > 0 && rate <= 1e7) {
      throw ValidationError("--rate must be greater than 0 and at most 10000000")
    }
    let extent: BenchPlan.Extent =
      if let total { .total(try positive(total, "--total")) } else {
        .duration(try seconds(duration ?? (sweep ? 4 : 10), "--duration", least: 0.1))
      }
    return BenchPlan(
      workload: workload, store: store, connections: try positive(connections, "--connections"),
      clients: try positive(clients, "--clients"), watchers: try positive(watchers, "--watchers"), rate: rate,
      keySize: keySize, valueSize: valueSize, keys: try positive(keys, "--keys"),
      distribution: keyDistribution,
      consistency: consistency, readRatio: readRatio, extent: extent,
      warmup: try seconds(warmup, "--warmup", least: 0),
      timeout: try seconds(timeout, "--timeout", least: 0.01),
      threads: min(try positive(threads, "--threads"), 64), seed: seed, preloads: preload)
  }
}
