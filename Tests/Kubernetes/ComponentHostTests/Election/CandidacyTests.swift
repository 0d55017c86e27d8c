import Bytes
import ComponentHost
import ControllerRuntime
import KubeObject
import KubeTypes
import LeaseFencing
import Testing

/// Processes of two releases and their Leases, on a virtual clock. A message takes one step.
private final class Upgrade {
  struct Process {
    var candidacy: Candidacy
    var inbox: [ComponentInput] = [.started]
    var watches: [String: SubscriptionID] = [:]
    var pausedUntil = Duration.zero
  }

  var processes: [String: Process] = [:]
  var forbiddenLease: String?
  private(set) var leases: [String: Lease] = [:]
  private(set) var now = Duration.seconds(100)
  private(set) var mostLeaders = 0
  private var counter = 0

  var leaders: [String] { processes.filter { $0.value.candidacy.leadsUntil ?? .zero > now }.keys.sorted() }

  func start(_ name: String, isUpgraded: Bool) {
    counter += 1
    var settings = LeaderElection.Settings(
      lease: ObjectKey(namespace: "kube-system", name: isUpgraded ? "present" : "former"),
      identity: "\(name)_\(counter)_uuid")
    settings.formerLease = isUpgraded ? "former" : nil
    processes[name] = Process(candidacy: Candidacy(settings))
  }

  func store(_ lease: Lease) {
    counter += 1
    let stored = lease.with { $0.metadata.resourceVersion = String(counter) }
    leases[lease.name] = stored
    notify(.put(stored.packed), of: lease.name)
  }

  func deleteFormerLease() {
    if let lease = leases.removeValue(forKey: "former") { notify(.remove(lease.packed), of: "former") }
  }

  func run(for duration: Duration) {
    let end = now + duration
    while now < end {
      now += .milliseconds(50)
      for name in processes.keys.sorted() { step(name) }
    }
  }

  private func notify(_ update: WatchUpdate, of lease: String) {
    for (name, process) in processes {
      if let id = process.watches["metadata.name=" + lease] {
        processes[name]?.inbox.append(.watch(id, update))
      }
    }
  }

  private func step(_ name: String) {
    guard let process = processes[name], process.pausedUntil <= now else { return }
    let clock = Timestamp(
      seconds: now.components.seconds, nanoseconds: Int(now.components.attoseconds / 1_000_000_000))
    let isDue = process.candidacy.deadline.map { $0 <= now } ?? false
    processes[name]?.inbox = []
    for input in process.inbox + (isDue ? [.timer] : []) {
      let outputs = processes[name]?.candidacy.handle(input, at: ComponentTime(now: clock, uptime: now)) ?? []
      for case .subscribe(let id, let selection) in outputs {
        processes[name]?.watches[selection.fieldSelector] = id
      }
      for case .send(let id, let request, _) in outputs {
        let response = serve(request)
        processes[name]?.inbox.append(.response(id, response))
      }
      mostLeaders = max(mostLeaders, leaders.count)
    }
  }

  private func serve(_ request: APIRequest) -> APIResponse {
    if request.name == forbiddenLease {
      return .failure(APIStatus(code: 403, reason: "Forbidden", message: "no"))
    }
    if let body = request.body {
      guard body.resourceVersion == leases[body.name]?.resourceVersion ?? "" else {
        return .failure(APIStatus(code: 409, reason: "Conflict", message: "the Lease has changed"))
      }
      store(Lease(body))
    }
    return leases[request.body?.name ?? request.name].map { .success($0.json) } ?? .failure(.noSuchPath)
  }
}

@Suite struct CandidacyTests {
  private let upgrade = Upgrade()

  private func start(_ name: String, isUpgraded: Bool) {
    upgrade.start(name, isUpgraded: isUpgraded)
    upgrade.run(for: .seconds(4))
  }

  @Test func `a new cluster never has the former Lease`() {
    for name in ["a", "b"] { start(name, isUpgraded: true) }

    #expect(upgrade.leaders == ["a"] && Array(upgrade.leases.keys) == ["present"])
  }

  @Test(arguments: 1...5 as ClosedRange<UInt64>)
  func `one process leads while releases start, stop, crash and pause in any order`(seed: UInt64) {
    var random = SplitMix64(seed: seed)
    start("0", isUpgraded: false)

    for _ in 0..<60 {
      let name = String(random.next() % 3)
      switch random.next() % 4 {
      case 0: upgrade.processes[name]?.candidacy.resign()
      case 1: upgrade.processes[name]?.pausedUntil = upgrade.now + .seconds(3)
      case let choice: upgrade.start(name, isUpgraded: choice == 2)
      }
      upgrade.run(for: .milliseconds(random.next() % 2500))
    }
    for name in ["0", "1", "2"] { start(name, isUpgraded: true) }

    #expect(upgrade.mostLeaders == 1 && upgrade.leaders.count == 1)
  }

  @Test func `the former Lease fences the leader until it is deleted, and does not come back`() throws {
    start("a", isUpgraded: false)
    for name in ["a", "b"] { start(name, isUpgraded: true) }
    #expect(
      upgrade.processes["a"]?.candidacy.fence == LeaseFence(of: try #require(upgrade.leases["former"]).json))

    upgrade.deleteFormerLease()
    upgrade.run(for: .seconds(5))

    #expect(upgrade.leaders == ["a"] && upgrade.mostLeaders == 1 && upgrade.leases["former"] == nil)
    #expect(
      upgrade.processes["a"]?.candidacy.fence == LeaseFence(of: try #require(upgrade.leases["present"]).json))
  }

  @Test func `a process without the right to the present Lease leaves the former one to others`() {
    upgrade.forbiddenLease = "present"
    start("a", isUpgraded: false)
    start("a", isUpgraded: true)

    start("b", isUpgraded: false)

    #expect(upgrade.leaders == ["b"])
  }

  @Test func `the leader stands by for an earlier release that comes back`() {
    start("a", isUpgraded: true)

    start("b", isUpgraded: false)

    #expect(upgrade.leaders == ["b"])
  }

  @Test(arguments: ["host_uuid", ""])
  func `a cloud's Lease is left alone, also when it has expired or is released`(holder: String) {
    upgrade.store(
      Lease.with {
        ($0.metadata.name, $0.spec.holderIdentity, $0.spec.leaseDurationSeconds) = ("former", holder, 1)
        ($0.spec.acquireTime, $0.spec.renewTime) = (Timestamp(seconds: 1), Timestamp(seconds: 1))
      })
    let before = upgrade.leases["former"]

    start("a", isUpgraded: true)

    #expect(upgrade.leaders == ["a"] && upgrade.leases["former"] == before)
  }
}
