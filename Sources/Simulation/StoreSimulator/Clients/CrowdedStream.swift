internal import Bytes
internal import Checkers
internal import EtcdAPI
internal import EtcdClient
internal import HTTP2
internal import Member
internal import MemberHealth
internal import NIOCore
internal import SwiftProtobuf

#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// Creates and cancels many watches on one stream after the faults, while it writes revisions around the size limits.
/// `WatchChecker` judges their events.
///
/// - WatchStream: responses keep the limits, only invalid requests are refused, and a watch ends only if it is
///   cancelled or a revision of its own range is too large.
/// - WatchesAsReported: the diagnostics list the open watches, none further behind than it can be.
final class CrowdedStream {
  static let fragmentBytes = 512
  static let responseBytes = 4096
  /// The stream has no token, and needs a member that stays and has no other watches.
  static let conflicts: [Fault] = [.authentication, .locks, .membership]

  private let world: World
  private let host: SimulatedMember
  private let console: Console
  private let firstRevision: Int64
  private var random: SplitMix64
  private var stream: SimulatedCall?
  /// The IDs count from 1.
  private var watches: [History.Watch] = []
  private var open: Set<Int64> = []
  private var cancelling: Set<Int64> = []
  private var refusalsDue = 0
  private var writesUnderWay = 0
  private var progress: Int64 = 0

  init?(_ world: World, random: SplitMix64) {
    guard world.options.faults.contains(.crowdedStream),
      world.options.faults.isDisjoint(with: Self.conflicts),
      let host = world.members.last(where: { !$0.isEndangered })
    else { return nil }
    var random = random
    self.world = world
    self.host = host
    console = Console(world, random: random.split())
    firstRevision = world.truth.lastRevision + 1
    self.random = random
  }

  func run() {
    host.kill()
    host.hasSmallWatchLimits = true
    host.start()
    wait(for: "the member") { host.member?.hasCaughtUp == true }
    defer { stream?.cancel() }
    connect()
    for _ in 0..<4 {
      write()
      for _ in 0...random.below(5) { create() }
      wait(for: "a creation") { watches.allSatisfy { !$0.messages.isEmpty } }
      _ = reportedWatches()
      if !open.isEmpty { cancel(random.pick(open.sorted())) }
    }
    write()
    finish()
  }

  // MARK: Requests

  private func key(_ number: Int) -> [UInt8] { Array("w/\(number)".utf8) }

  /// The first watch is on a key that nobody writes, so its ID is sure to be taken when it is used again.
  private func connect() {
    let idle = History.Watch(id: 1, client: 0, keys: History.Keys(key(9)))
    watches = [idle]
    stream = SimulatedCall(
      RPC.Watch.watch, idle.createRequest(from: 0, watchID: 1), token: nil, from: world.machines - 1,
      to: host,
      onMessage: { [unowned self] in received($0) },
      onEnd: { [unowned self] _, status in violated("the stream ended: \(status.message)") })
    wait(for: "the first watch") { !open.isEmpty }
    refusalsDue = 2
    stream?.request(idle.createRequest(from: 0, watchID: 1))
    stream?.request(idle.createRequest(from: -1))
    wait(for: "a refusal") { refusalsDue == 0 }
  }

  private func create() {
    let first = random.below(6)
    let ends: [[UInt8]] = [[], [0], key(first + 2)]
    let options: [History.WatchOptions] = [[], .previous, .fragments, [.previous, .fragments]]
    let start = max(firstRevision, world.truth.lastRevision - Int64(random.below(12)))
    let watch = History.Watch(
      id: Int64(watches.count + 1), client: 0, keys: History.Keys(key(first), end: random.pick(ends)),
      startRevision: start, options: random.pick(options))
    watches.append(watch)
    stream?.request(watch.createRequest(from: start, watchID: watch.id))
  }

  private func cancel(_ id: Int64) {
    cancelling.insert(id)
    stream?.request(ProtobufBytes.encode(Etcdserverpb_WatchRequest.with { $0.cancelRequest.watchID = id }))
    wait(for: "a cancellation") { !open.contains(id) }
  }

  private func write() {
    for _ in 0...random.below(5) {
      var txn = Etcdserverpb_TxnRequest()
      let (first, length) = (random.below(4), random.pick([8, 8, 200, 200, 900, 1500]))
      for number in first...first + random.below(3) {
        var operation = Etcdserverpb_RequestOp()
        operation.requestPut.key = Data(key(number))
        operation.requestPut.value = Data(repeating: UInt8(ascii: "w"), count: length)
        txn.success.append(operation)
      }
      writesUnderWay += 1
      console.call(RPC.KV.txn, txn) { [weak self] _, _ in self?.writesUnderWay -= 1 }
    }
    wait(for: "a write") { writesUnderWay == 0 }
  }

  // MARK: Checks

  private func received(_ message: ByteBuffer) {
    guard let response = try? ProtobufBytes.decode(Etcdserverpb_WatchResponse.self, message) else {
      return violated("a response cannot be decoded")
    }
    let (id, revision) = (response.watchID, response.header.revision)
    func note(_ id: Int64, _ kind: History.WatchMessage.Kind) {
      world.tell("watch \(id)", "receives at revision \(revision): \(kind)")
      watches[Int(id) - 1].messages.append(
        History.WatchMessage(at: Int64(world.now), revision: revision, kind))
    }
    if id == -1, response.canceled {
      refusalsDue -= 1
      if refusalsDue < 0 { violated("a valid watch was refused: \(response.cancelReason)") }
    } else if id == -1 {
      progress = revision
      for id in open.sorted() { note(id, .progress) }
    } else if id < 1 || id > watches.count || open.contains(id) == response.created {
      violated("unexpected response for watch \(id)")
    } else if response.created {
      open.insert(id)
      note(id, .created)
    } else if response.canceled {
      open.remove(id)
      if !cancelling.contains(id) { checkTooLarge(watches[Int(id) - 1]) }
      note(id, .cancelled(compactRevision: response.compactRevision))
    } else {
      note(id, .events(response.events.map { History.Event($0) }, isFragment: response.fragment))
      world.coverage.reach(.watchFragmented, when: response.fragment)
      let canBeSplit = watches[Int(id) - 1].options.contains(.fragments) && response.events.count > 1
      if message.readableBytes > (canBeSplit ? Self.fragmentBytes : Self.responseBytes) {
        violated("watch \(id) received \(message.readableBytes) bytes at once")
      }
    }
  }

  /// The member counts up to 96 bytes beside each key and value. A response may hold up to a fragment of earlier
  /// revisions, which count too.
  private func checkTooLarge(_ watch: History.Watch) {
    world.coverage.reach(.watchTooLarge)
    let next = watch.messages.dropFirst().last.map { $0.revision + 1 } ?? watch.startRevision
    var sizes: [[UInt8]: Int] = [:]
    for commit in world.truth.commits {
      var bytes = 0
      for event in commit.events where watch.keys.contains(event.keyValue.key) {
        let size = 96 + event.keyValue.key.count + event.keyValue.value.count
        let previous = sizes.updateValue(size, forKey: event.keyValue.key) ?? 0
        bytes += size + (watch.options.contains(.previous) ? previous : 0)
      }
      if commit.revision >= next, bytes > Self.responseBytes - Self.fragmentBytes { return }
    }
    violated("watch \(watch.id) was ended, but no revision from \(next) on is too large for it")
  }

  private func reportedWatches() -> [MemberDiagnostics.Watcher] {
    var response: ByteBuffer?
    SimulatedCall(
      RPC(path: MemberDiagnostics.path, kind: .unary), ByteBuffer(), token: nil, from: world.machines - 1,
      to: host
    ) {
      call, _ in response = call.response
    }
    wait(for: "the diagnostics") { response != nil }
    let rows =
      response.flatMap { try? MemberDiagnostics(decoding: Array($0.readableBytesView)) }?.watchers ?? []
    for row in rows {
      let missingFrom = world.truth.lastRevision + 1 - Int64(row.revisionsBehind)
      let keys = History.Keys(row.key, end: row.rangeEnd)
      if !watches.contains(where: { $0.keys == keys && $0.startRevision <= missingFrom }) {
        world.violated("WatchesAsReported", "no watch explains \(row)")
      }
    }
    return rows
  }

  private func finish() {
    // This outlasts the member's cached diagnostics.
    Simulation.run(world, for: 150_000_000)
    let last = world.truth.lastRevision
    for _ in 0..<600 where progress < last {
      stream?.request(ProtobufBytes.encode(Etcdserverpb_WatchRequest.with { $0.progressRequest = .init() }))
      Simulation.run(world, for: 100_000_000)
    }
    wait(for: "progress") { progress >= last }
    guard world.violations.isEmpty else { return }
    for id in open { watches[Int(id) - 1].completeThrough = last }
    let history = History(
      operations: world.recorder.operations, commits: world.truth.commits, watches: watches)
    for violation in WatchChecker.check(history) { world.violated(violation.checker, violation.description) }
    let lags = reportedWatches().map(\.revisionsBehind)
    // A lease that expires meanwhile can make watches fall behind again.
    guard world.truth.lastRevision == last else { return }
    if lags != Array(repeating: 0, count: min(open.count, MemberDiagnostics.maxRows)) {
      world.violated("WatchesAsReported", "\(open.count) watches are synced, but their lags are \(lags)")
    }
    ReportedMetrics.check(
      host,
      gauges: ["etcd_debugging_mvcc_watcher_total": open.count, "etcd_debugging_mvcc_slow_watcher_total": 0])
  }

  private func wait(for subject: String, until condition: () -> Bool) {
    if !Simulation.run(world, until: condition), world.violations.isEmpty {
      violated("timed out waiting for \(subject)")
    }
  }

  private func violated(_ message: String) {
    world.violated("WatchStream", message)
  }
}
