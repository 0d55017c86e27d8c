import ControllerRuntime
import KubeObject
import KubeTypes
import NodeLiveness
import Testing

/// The watch of node a beside b and c, on a virtual clock. Its patches are stored at once.
private final class WatchHarness {
  var silent: Set<String>
  var brokenFamily: IPAddress.Family?
  /// The reports that it has written. Nil is a removal.
  private(set) var reports: [String?] = []
  private(set) var pingCount = 0
  private var watch: NeighborWatch
  private var time = ComponentTime(now: Timestamp(seconds: 0), uptime: .seconds(100))
  private var responders: [IPAddress] = []
  private var addresses = [
    "b": [IPAddress("192.0.2.2")!], "c": [IPAddress("fd00::3")!, IPAddress("192.0.2.3")!],
  ]

  /// Runs for two seconds, after which the neighbors that respond are known to be healthy.
  init(stored: String? = "", reportOfB: String = "", silent: Set<String> = [], isEnabled: Bool = true) {
    self.silent = silent
    watch = NeighborWatch(nodeName: "a", isEnabled: isEnabled)
    deliver(listing([node("a", report: stored), node("b", report: reportOfB), node("c")]))
    watch.setAddresses(addresses)
    run(for: .seconds(2))
  }

  func deliver(_ update: WatchUpdate) {
    _ = watch.handle(.watch(NeighborWatch.subscription, update), at: time)
  }

  func move(_ name: String, to address: String) {
    addresses[name] = [IPAddress(address)!]
    watch.setAddresses(addresses)
  }

  func pause(for duration: Duration) { time.uptime += duration }

  func run(for duration: Duration) {
    let end = time.uptime + duration
    for _ in 0..<1000 where watch.nextTick <= end { tick() }
    let next = watch.nextTick
    #expect(next > end, "the watch spins")
    time.uptime = end
  }

  private func tick() {
    time.uptime = max(time.uptime, watch.nextTick)
    let (pings, outputs) = watch.tick(responders: responders, at: time.uptime)
    pingCount += pings.count
    responders = addresses.filter { !silent.contains($0.key) }.flatMap(\.value)
      .filter { pings.contains($0) && $0.family != brokenFamily }
    for case .send(let id, let request, _) in outputs {
      let report = request.body?.optionalString(at: "metadata", "annotations", "tern.dev/neighbors")
      reports.append(report)
      _ = watch.handle(.response(id, .success(.null)), at: time)
      deliver(.put(node(request.name, report: report).packed))
    }
  }
}

@Suite struct NeighborWatchTests {
  @Test func `a node joins with one write, and then only pings each neighbor five times a second`() {
    let harness = WatchHarness(stored: nil)
    let before = harness.pingCount

    harness.run(for: .seconds(10))

    #expect(harness.reports == [""])
    #expect(harness.pingCount - before == 100)
  }

  @Test func `a silent neighbor is avoided within half a second, and lost two seconds later`() {
    let harness = WatchHarness()

    harness.silent = ["c"]
    harness.run(for: .milliseconds(500))
    #expect(harness.reports == ["c=avoided"])

    harness.run(for: .seconds(2))
    #expect(harness.reports == ["c=avoided", "c=lost"])
  }

  @Test func `a neighbor that pauses is never lost`() {
    let harness = WatchHarness()

    harness.silent = ["c"]
    harness.run(for: .milliseconds(1500))
    harness.silent = []
    harness.run(for: .seconds(5))

    #expect(harness.reports == ["c=avoided", ""])
  }

  @Test func `a node that hears nobody reports nobody`() {
    let harness = WatchHarness()

    harness.silent = ["b", "c"]
    harness.run(for: .seconds(5))

    #expect(harness.reports.isEmpty)
  }

  @Test func `a pause of this process does not count as silence`() {
    let harness = WatchHarness()
    harness.silent = ["c"]
    harness.run(for: .milliseconds(250))

    harness.pause(for: .seconds(5))
    harness.silent = []
    harness.run(for: .seconds(1))

    #expect(harness.reports.isEmpty)
  }

  @Test func `a neighbor that has never responded is not reported`() {
    let harness = WatchHarness(silent: ["c"])

    harness.run(for: .seconds(5))

    #expect(harness.reports.isEmpty)
  }

  @Test
  func `a neighbor that is late at a new address, as in a tunnel, is not avoided until it has responded`() {
    let harness = WatchHarness()

    harness.move("c", to: "10.244.3.0")
    harness.silent = ["c"]
    harness.run(for: .seconds(5))
    harness.silent = []
    harness.run(for: .seconds(2))
    #expect(harness.reports.isEmpty)

    harness.silent = ["c"]
    harness.run(for: .seconds(1))
    #expect(harness.reports == ["c=avoided"])
  }

  @Test func `a restart keeps a finding until the neighbor responds`() {
    let harness = WatchHarness(stored: "c=lost", silent: ["c"])
    #expect(harness.reports.isEmpty)

    harness.silent = []
    harness.run(for: .seconds(2))

    #expect(harness.reports == [""])
  }

  @Test(arguments: [true, false])
  func `a restart between avoiding and cutting only delays the cut`(staysSilent: Bool) {
    let harness = WatchHarness(stored: "c=avoided", silent: staysSilent ? ["c"] : [])

    harness.run(for: .seconds(1))

    #expect(harness.reports == [staysSilent ? "c=lost" : ""])
  }

  @Test func `a neighbor is silent only if it is so in both IP families`() {
    let harness = WatchHarness()

    harness.brokenFamily = .v6
    harness.run(for: .seconds(5))
    #expect(harness.reports.isEmpty)

    harness.silent = ["c"]
    harness.run(for: .seconds(3))
    #expect(harness.reports == ["c=avoided", "c=lost"])
  }

  @Test func `a new neighbor does not delay the finding on another`() {
    let harness = WatchHarness()
    harness.silent = ["c"]
    harness.run(for: .seconds(1))

    harness.deliver(.put(node("aa").packed))
    harness.run(for: .milliseconds(1500))

    #expect(harness.reports == ["c=avoided", "c=lost"])
  }

  @Test func `the report of a neighbor that responds is refuted after a second, until it is withdrawn`() {
    let harness = WatchHarness()

    harness.deliver(.put(node("b", report: "a=avoided").packed))
    harness.run(for: .milliseconds(900))
    #expect(harness.reports.isEmpty)

    harness.run(for: .milliseconds(500))
    #expect(harness.reports == ["b=heard"])

    harness.deliver(.put(node("b").packed))
    harness.run(for: .milliseconds(500))
    #expect(harness.reports == ["b=heard", ""])
  }

  @Test func `a refutation survives a restart, and ends when the neighbor falls silent`() {
    let harness = WatchHarness(stored: "b=heard", reportOfB: "a=lost")
    #expect(harness.reports.isEmpty)

    harness.silent = ["b"]
    harness.run(for: .seconds(1))

    #expect(harness.reports == ["b=avoided"])
  }

  @Test func `a lost node that has left the ring is pinged until its return is known`() {
    let harness = WatchHarness(silent: ["c"])
    harness.deliver(.put(node("c", label: "lost", isUnreachable: true).packed))
    harness.run(for: .seconds(60))
    #expect(harness.reports.isEmpty)

    harness.silent = []
    harness.run(for: .seconds(3))
    #expect(harness.reports == ["c=heard"])

    harness.deliver(.put(node("c", label: "avoided", isUnreachable: true).packed))
    let before = harness.pingCount
    harness.run(for: .seconds(3))
    #expect(harness.reports == ["c=heard", ""])
    #expect(harness.pingCount == before)
  }

  @Test func `a disabled watch removes its report and pings nobody`() {
    let harness = WatchHarness(stored: "c=lost", isEnabled: false)

    #expect(harness.reports == [nil])
    #expect(harness.pingCount == 0)
  }
}
