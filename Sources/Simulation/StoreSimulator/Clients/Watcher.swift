internal import Bytes
internal import Checkers
internal import EtcdAPI
internal import EtcdClient
internal import HTTP2
internal import NIOCore
internal import SwiftProtobuf

/// A client that watches: over as many streams as it takes, resumed where the last one ended.
final class Watcher {
  private unowned let world: World
  private let number: Int
  private let session: Session
  private let options: SimulationOptions
  private var random: SplitMix64
  private(set) var history: [History.Watch] = []
  private var watch: History.Watch
  /// The lowest revision not yet delivered; 0 until a watch "from now on" knows what now is.
  private var nextRevision: Int64 = 0
  /// The stream that counts; what comes over earlier ones is not heard.
  private var generation = 0
  private var stream: SimulatedCall?
  /// Whom the stream's token stands for.
  private var holder: Access.Holder?
  private var isCreated = false
  /// The member's revision when it created the watch. Events up to there come from history.
  private var createdAt: Int64 = 0
  private var needsToken = false
  private var isStopping = false

  init(_ world: World, number: Int, machine: Int, options: SimulationOptions, random: SplitMix64) {
    self.world = world
    self.number = number
    session = Session(world, user: AuthAdministrator.user(ofClient: number + 1), machine: machine)
    self.options = options
    self.random = random
    watch = History.Watch(id: 0, client: 0, keys: .all)
  }

  func start() {
    begin()
    disturb()
  }

  /// What it has by now counts as all it was given.
  func stop(completeThrough: Int64?) -> [History.Watch] {
    isStopping = true
    leave()
    watch.completeThrough = completeThrough
    history.append(watch)
    return history
  }

  /// The revision up to which it knows that it has been given everything.
  var delivered: Int64 { nextRevision - 1 }

  private func begin() {
    let id = Int64(number * 1000 + history.count)
    var keys = History.Keys.prefix(Array("k/".utf8))
    if random.chance(0.5) {
      let ends = (0..<2).map { _ in options.key(&random) }.sorted { $0.lexicographicallyPrecedes($1) }
      keys = History.Keys(ends[0], end: random.chance(0.5) ? [] : ends[1] + [0])
    }
    var wanted: History.WatchOptions = []
    if random.chance(0.15) {
      wanted.insert(.skipsPuts)
    } else if random.chance(0.15) {
      wanted.insert(.skipsDeletes)
    }
    if random.chance(0.5) { wanted.insert(.previous) }
    if random.chance(0.5) { wanted.insert(.progress) }
    let known = world.truth.lastRevision
    let start = random.chance(0.5) ? 0 : max(1, known - Int64(random.below(30)))
    watch = History.Watch(
      id: id, client: Int32(number), keys: keys, startRevision: start, options: wanted)
    nextRevision = start
    connect(isFirst: true)
  }

  private func connect(isFirst: Bool) {
    guard !isStopping else { return }
    generation += 1
    let generation = generation
    let host = world.members[random.below(world.members.count)]
    if !isFirst {
      watch.messages.append(
        History.WatchMessage(at: Int64(world.now), revision: 0, .resumed(from: nextRevision)))
      world.tell("watch \(watch.id)", "resumes from revision \(nextRevision)")
    }
    // The process may be paused or gone, and the path may be cut.
    world.timeline.plan(after: 3_000_000_000) { [self] in
      if !isCreated { reconnect(generation, after: 0) }
    }
    guard needsToken else { return open(at: host, generation) }
    needsToken = false
    session.authenticate(at: host) { [self] in open(at: host, generation) }
  }

  private func open(at host: SimulatedMember, _ generation: Int) {
    guard generation == self.generation else { return }
    holder = session.holder
    stream = SimulatedCall(
      RPC.Watch.watch, watch.createRequest(from: nextRevision), token: session.token, from: session.machine,
      to: host, onMessage: { [unowned self] in received($0) },
      onEnd: { [unowned self] _, status in
        needsToken = Session.needsToken(status.message)
        reconnect(generation, after: isCreated ? 1_000_000 : 50_000_000)
      })
  }

  private func reconnect(_ generation: Int, after delay: UInt64) {
    guard generation == self.generation, !isStopping else { return }
    leave()
    world.coverage.reach(.watchResumed)
    world.timeline.plan(after: delay + random.next() % 20_000_000) { [self] in connect(isFirst: false) }
  }

  private func leave() {
    generation += 1
    stream?.cancel()
    stream = nil
    isCreated = false
  }

  func requestProgress() {
    guard isCreated else { return }
    stream?.request(ProtobufBytes.encode(Etcdserverpb_WatchRequest.with { $0.progressRequest = .init() }))
  }

  /// Now and then it asks for progress, or goes to another member.
  private func disturb() {
    world.timeline.plan(after: random.next() % 4_000_000_000) { [self] in
      guard !isStopping else { return }
      if isCreated {
        if random.chance(0.6) { requestProgress() } else { reconnect(generation, after: 0) }
      }
      disturb()
    }
  }

  // MARK: What it is sent

  private func received(_ message: ByteBuffer) {
    guard let response = try? ProtobufBytes.decode(Etcdserverpb_WatchResponse.self, message) else {
      return world.violated("WellFormedResponse", "watch \(watch.id) received an undecodable message")
    }
    let revision = response.header.revision
    let attempt = Access.Attempt(holder: holder, sent: 0, appliedAtArrival: stream?.appliedAtArrival ?? 0)
    if response.canceled {
      note(revision, .cancelled(compactRevision: response.compactRevision))
      cancelled(response, attempt)
    } else if response.created {
      note(revision, .created)
      if let stream { world.responses.checkCaughtUp(revision, stream.evidence) }
      world.access.judge(watch, isAllowed: true, attempt)
      (isCreated, createdAt) = (true, revision)
      if nextRevision == 0 { nextRevision = revision + 1 }
    } else if let last = response.events.last {
      note(revision, .events(response.events.map { History.Event($0) }, isFragment: response.fragment))
      world.coverage.reach(.watchCaughtUp, when: response.events[0].kv.modRevision <= createdAt)
      world.access.judge(watch, eventAt: last.kv.modRevision, attempt)
      nextRevision = max(nextRevision, last.kv.modRevision + 1)
    } else {
      note(revision, .progress)
      nextRevision = max(nextRevision, revision + 1)
    }
  }

  private func note(_ revision: Int64, _ kind: History.WatchMessage.Kind) {
    watch.messages.append(History.WatchMessage(at: Int64(world.now), revision: revision, kind))
    world.tell("watch \(watch.id)", "receives at revision \(revision): \(kind)")
  }

  /// This watch is over, and another one begins.
  private func cancelled(_ response: Etcdserverpb_WatchResponse, _ attempt: Access.Attempt) {
    let isDenied = response.cancelReason.hasSuffix("permission denied")
    if isDenied { world.access.judge(watch, isAllowed: false, attempt) }
    world.coverage.reach(.watchRevoked, when: isDenied && isCreated)
    world.coverage.reach(.watchCompacted, when: response.compactRevision > 0)
    needsToken = isDenied || Session.needsToken(response.cancelReason)
    leave()
    guard !isStopping else { return }
    history.append(watch)
    // Until the next one begins, there is no watch that could be owed anything.
    watch = History.Watch(id: -1, client: 0, keys: .all)
    world.timeline.plan(after: needsToken ? 400_000_000 : 10_000_000) { [self] in if !isStopping { begin() } }
  }
}
