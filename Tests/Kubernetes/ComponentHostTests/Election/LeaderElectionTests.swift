import Bytes
import ComponentHost
import ControllerRuntime
import KubeObject
import KubeTypes
import LeaseFencing
import Testing

/// Candidates and one Lease, on a virtual clock that moves in steps of 10 ms. A message takes one step.
private final class Contest {
  struct Candidate {
    var election: LeaderElection
    var inbox: [ComponentInput] = [.started]
    var isPaused = false
    var isCutOff = false
    var losesResponses = false
    var hasWatch = true
    /// From sending a write to storing it.
    var writeTime = Duration.zero
  }

  var candidates: [Candidate]
  private(set) var lease: Lease?
  private(set) var now = Duration.seconds(100)
  private var version = 0
  private(set) var underWay: [(due: Duration, sender: Int, id: RequestID, request: APIRequest)] = []

  init(_ count: Int) {
    candidates = (0..<count).map {
      Candidate(
        election: LeaderElection(
          .init(lease: ObjectKey(namespace: "kube-system", name: "l"), identity: "c\($0)")))
    }
  }

  var leaders: [Int] { candidates.indices.filter { candidates[$0].election.leadsUntil ?? .zero > now } }

  func setWriteTime(_ time: Duration) {
    for index in candidates.indices { candidates[index].writeTime = time }
  }

  func run(for duration: Duration) {
    let end = now + duration
    while now < end { step() }
  }

  func time(until condition: () -> Bool) -> Duration {
    let start = now
    while !condition(), now < start + .seconds(60) { step() }
    return now - start
  }

  func store(_ new: Lease) {
    version += 1
    let stored = new.with { $0.metadata.resourceVersion = String(version) }
    lease = stored
    for index in candidates.indices where candidates[index].hasWatch && !candidates[index].isCutOff {
      candidates[index].inbox.append(.watch(SubscriptionID(1), .put(stored.packed)))
    }
  }

  private func step() {
    now += .milliseconds(10)
    let clock = Timestamp(
      seconds: now.components.seconds, nanoseconds: Int(now.components.attoseconds / 1_000_000_000))
    for index in candidates.indices where !candidates[index].isPaused {
      var inputs = candidates[index].inbox
      candidates[index].inbox = []
      if let deadline = candidates[index].election.deadline, deadline <= now { inputs.append(.timer) }
      for input in inputs {
        let outputs = candidates[index].election.handle(input, at: ComponentTime(now: clock, uptime: now))
        for case .send(let id, let request, _) in outputs {
          underWay.append((now + (request.isWrite ? candidates[index].writeTime : .zero), index, id, request))
        }
      }
    }
    for (due, index, id, request) in underWay where due <= now {
      let response = candidates[index].isCutOff ? Self.timeout : serve(request)
      let isLost = candidates[index].losesResponses && request.isWrite
      candidates[index].inbox.append(.response(id, isLost ? Self.timeout : response))
    }
    underWay.removeAll { $0.due <= now }
    #expect(leaders.count <= 1)
  }

  private static let timeout = APIResponse.failure(.timeout("no response"))

  private func serve(_ request: APIRequest) -> APIResponse {
    if let body = request.body {
      guard body.resourceVersion == lease?.resourceVersion ?? "" else {
        return .failure(APIStatus(code: 409, reason: "Conflict", message: "the Lease has changed"))
      }
      store(Lease(body))
    }
    return lease.map { .success($0.json) } ?? .failure(.noSuchPath)
  }
}

@Suite struct LeaderElectionTests {
  private let contest = Contest(2)

  init() { contest.run(for: .seconds(3)) }

  @Test func `one candidate leads for as long as it renews`() {
    contest.run(for: .seconds(10))

    #expect(contest.leaders == [0])
    #expect(contest.candidates[0].election.term == 1)
    #expect(contest.lease?.spec.leaseTransitions == 0)
  }

  @Test(arguments: [true, false])
  func `a standby takes over from a dead leader`(hasWatch: Bool) {
    contest.candidates[1].hasWatch = hasWatch
    contest.run(for: .seconds(1))
    contest.candidates[0].isPaused = true

    let time = contest.time { contest.leaders == [1] }

    #expect(time <= .milliseconds(hasWatch ? 2100 : 4200))
    #expect(contest.lease?.spec.leaseTransitions == 1)
  }

  @Test func `a standby takes over at once from a leader that resigns`() {
    contest.candidates[0].election.resign()

    #expect(contest.time { contest.leaders == [1] } <= .milliseconds(50))
    #expect(contest.candidates[0].election.hasResigned)
  }

  @Test func `a leader that is cut off stands by, and can lead again`() {
    contest.candidates[0].isCutOff = true
    contest.run(for: .seconds(3))
    #expect(contest.leaders == [1])

    contest.candidates[0].isCutOff = false
    contest.candidates[1].isPaused = true
    contest.run(for: .seconds(3))

    #expect(contest.leaders == [0])
    #expect(contest.candidates[0].election.term == 2)
  }

  @Test(arguments: [(3, 0), (13, 1)])
  func `a holder resumes its term after a short outage, and has another fence after a long one`(
    seconds: Int, transitions: Int
  ) throws {
    let before = contest.candidates[0].election.fence
    contest.candidates[1].isPaused = true
    contest.candidates[0].isCutOff = true
    contest.run(for: .seconds(seconds))
    #expect(contest.leaders.isEmpty)

    contest.candidates[0].isCutOff = false
    contest.run(for: .seconds(1))

    let lease = try #require(contest.lease)
    #expect(contest.leaders == [0])
    #expect(lease.spec.leaseTransitions == transitions)
    #expect(contest.candidates[0].election.fence == LeaseFence(of: lease.json))
    #expect((contest.candidates[0].election.fence == before) == (transitions == 0))
  }

  @Test(arguments: [400, 900, 1500, 3000, 10_000, 30_000])
  func `a leader keeps its term when writes become slow, and soon works without a break`(milliseconds: Int) {
    let writeTime = Duration.milliseconds(milliseconds)

    contest.setWriteTime(writeTime)
    contest.run(for: writeTime * 3 + .seconds(1))

    #expect(contest.time { contest.leaders != [0] } == .seconds(60))
    #expect(contest.lease?.spec.leaseTransitions == 0)
    #expect(contest.candidates[0].election.term == 1)
  }

  @Test func `slow renewals leave time for fenced writes between them`() {
    contest.setWriteTime(.seconds(3))
    contest.run(for: .seconds(20))
    _ = contest.time { !contest.underWay.isEmpty }
    _ = contest.time { contest.underWay.isEmpty }

    #expect(contest.time { !contest.underWay.isEmpty } >= .seconds(3))
  }

  @Test func `a standby takes over while writes are slow`() {
    contest.setWriteTime(.seconds(3))
    contest.run(for: .seconds(20))

    contest.candidates[0].isPaused = true

    #expect(contest.time { contest.leaders == [1] } <= .seconds(21))
    #expect(contest.lease?.spec.leaseTransitions == 1)
  }

  @Test func `a takeover is fast again once writes are`() {
    contest.setWriteTime(.seconds(3))
    contest.run(for: .seconds(20))
    contest.setWriteTime(.zero)
    contest.run(for: .seconds(9))

    contest.candidates[0].isPaused = true

    #expect(contest.time { contest.leaders == [1] } <= .milliseconds(2100))
  }

  @Test func `a leader stops in time if it never learns that it has shortened its Lease`() {
    contest.setWriteTime(.seconds(3))
    contest.run(for: .seconds(20))
    contest.setWriteTime(.zero)
    _ = contest.time { contest.lease?.spec.leaseDurationSeconds == 2 }

    contest.candidates[0].isPaused = true

    #expect(contest.time { contest.leaders == [1] } <= .milliseconds(2100))
  }

  @Test func `renewals that hang are overtaken by their repeats`() {
    for count in 1...20 {
      contest.setWriteTime(.seconds(30))
      _ = contest.time { contest.underWay.count == count }
      contest.setWriteTime(.zero)
      contest.run(for: .milliseconds(600))
    }

    #expect(contest.time { contest.leaders != [0] } == .seconds(60))
    #expect(contest.lease?.spec.leaseTransitions == 0)
  }

  @Test func `a renewal counts even if its response is lost`() {
    contest.candidates[0].losesResponses = true

    contest.run(for: .seconds(5))

    #expect(contest.leaders == [0])
    #expect(contest.candidates[0].election.term == 1)
  }

  @Test func `another holder gets the duration that it wrote`() throws {
    let taken = try #require(contest.lease).with {
      ($0.spec.holderIdentity, $0.spec.leaseDurationSeconds) = ("upstream", 15)
    }
    contest.candidates[0].isPaused = true
    contest.store(taken)

    let time = contest.time { contest.leaders == [1] }

    #expect(time >= .seconds(15) && time <= .milliseconds(15_100))
  }

  @Test(arguments: [3, 4, 5] as [UInt64])
  func `no faults make two leaders`(seed: UInt64) {
    var random = SplitMix64(seed: seed)
    for _ in 0..<150 {
      let (index, fault) = (Int(random.next() % 2), random.next() % 6)
      contest.candidates[index].isPaused = fault == 0
      contest.candidates[index].isCutOff = fault == 1
      contest.candidates[index].losesResponses = fault == 2
      contest.candidates[index].writeTime = .milliseconds(fault == 3 ? random.next() % 4000 : 0)
      contest.candidates[index].hasWatch = random.next() % 3 > 0
      contest.run(for: .milliseconds(Int(random.next() % 2500)))
    }

    #expect(contest.candidates.allSatisfy { $0.election.term > 1 })
  }
}
