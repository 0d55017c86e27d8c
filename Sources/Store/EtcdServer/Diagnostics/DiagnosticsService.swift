import EtcdAPI
import HTTP2
import Keyspace
import Member
import MemberHealth
import MetricTypes
import NIOCore
import NIOPosix
import Synchronization

/// Tern's own service, behind `tern dashboard` and `tern top`. It does its work when it is called, and leaves none
/// to writes.
final class DiagnosticsService: Sendable {
  static let rpc = RPC(path: MemberDiagnostics.path, kind: .unary)
  /// Calls within this time share one response, which bounds the work for any number of callers.
  private static let responseLifetime = TimeAmount.milliseconds(100)
  /// Bounds the keys and values of one sample. The largest request fits by default.
  private static let sampleBytes = 2 << 20

  private let context: ServiceContext
  private let watches: WatchHub
  /// Calls come on any event loop. The lock makes finding and replacing an expired response one step.
  private let newest = Mutex<(expiry: NIODeadline, response: EventLoopFuture<ByteBuffer>)?>(nil)
  /// Shared with the pool, and never locked during a read.
  private let prefixes = Mutex(PrefixWindow())

  init(_ context: ServiceContext, watches: WatchHub) {
    self.context = context
    self.watches = watches
  }

  /// It needs the root role, because it shows parts of any key.
  var route: Route {
    .unary(Self.rpc, .admin, onLearner: true, whileStarting: true) { [self] call, _ throws(GRPCStatus) in
      let bound = NIOLoopBound(call, eventLoop: call.eventLoop)
      response(on: call.eventLoop).hop(to: call.eventLoop).whenComplete { result in
        switch result {
        case .success(let message): bound.value.respond(message)
        case .failure: bound.value.fail(EtcdError.stopped)
        }
      }
    }
  }

  private func response(on loop: any EventLoop) -> EventLoopFuture<ByteBuffer> {
    newest.withLock { newest in
      if let newest, loop.now < newest.expiry { return newest.response }
      let response = loop.flatSubmit { self.report(on: loop) }.map { ByteBuffer(bytes: $0.encoded) }
      newest = (loop.now + Self.responseLifetime, response)
      return response
    }
  }

  private func report(on loop: any EventLoop) -> EventLoopFuture<MemberDiagnostics> {
    let revision = context.keyspace.position.revision
    if context.member.hasCaughtUp { samplePrefixes(revision: revision, at: loop.now) }
    return context.member.diagnostics(on: loop).and(watches.slowestWatchers(on: loop)).map { [self] in
      var report = $0.0
      report.watchers = $0.1
      report.watcherCount = UInt64(clamping: context.metrics.watchers.current)
      report.revision = UInt64(clamping: revision)
      report.writeLatency = writeLatency
      report.activity = prefixes.withLock { $0.activity }
      return report
    }
  }

  /// No response waits for the sample: a pool that is busy with large reads must not make the member look dead.
  private func samplePrefixes(revision: Int64, at now: NIODeadline) {
    guard let read = prefixes.withLock({ $0.nextRead(revision: revision, at: now.uptimeNanoseconds) }) else {
      return
    }
    context.pools.reads.submit { [self] state in
      var changes: [RevisionEvents] = []
      // A sample that is compacted or too large is left out.
      if case .active = state,
        let found = try? context.keyspace.changes(
          from: read.revisions.lowerBound, through: read.revisions.upperBound, range: nil,
          wantsPrevious: false, maxBytes: Self.sampleBytes / 8, maxRevisionBytes: Self.sampleBytes)
      {
        changes = found.changes
      }
      let revisions = changes.map { change in
        // Every write of Tern's API server also puts this key, whose prefix would hide all others.
        let keys = change.events.map(\.keyValue.key).filter {
          !$0.reversed().starts(with: WriteReceipt.keySuffix.utf8.reversed())
        }
        return Set(keys.map { PrefixWindow.prefix(of: $0) })
      }
      prefixes.withLock { $0.finish(read, revisions: revisions) }
    }
  }

  /// The sum of the histograms that `/metrics` has for the methods that write.
  private var writeLatency: [MemberDiagnostics.Bucket] {
    var buckets = (MethodCounters.durationBounds + [.max]).map {
      MemberDiagnostics.Bucket(bound: $0, count: 0)
    }
    for rpc in [RPC.KV.put, RPC.KV.deleteRange, RPC.KV.txn] {
      let counts = context.metrics.counters(service: rpc.service, method: rpc.method).cumulativeDurations
      for (index, count) in zip(buckets.indices, counts) { buckets[index].count += count }
    }
    return buckets
  }
}
