import Failpoints
import HTTP2
import Keyspace
import Logging
import Member
import MemberHealth
import MetricTypes
import NIOCore
import NIOPosix
import PlantedBugs
import Raft
import StoreAuthorization

/// The watches of one event loop: a `WatchShard`, the calls that its streams are, and the timers and reads
/// that it asks for. Used on that loop only.
final class WatchLoop {
  private let context: ServiceContext
  private let loop: any EventLoop
  private var shard: WatchShard
  private var encoder = WatchEncoder()
  private var calls: [WatchStreamID: WatchCall] = [:]
  private var nextStream: WatchStreamID = 1
  private var slowCount = 0
  private var isReading = false
  private var isDelivering = false
  /// The feed pauses while there are no streams.
  private var isPaused = false
  /// The revision at which the feed last resumed.
  private var resumedAt: Int64 = 0
  /// The auth revision by which all open watches are permitted, or nil while authentication is disabled.
  private var checkedAuthRevision: UInt64?

  init(_ context: ServiceContext, loop: any EventLoop, revision: Int64) {
    self.context = context
    self.loop = loop
    var limits = WatchLimits()
    limits.initialCapacity = context.limits.watchBufferBytes
    limits.fragmentBytes = context.limits.watchFragmentBytes
    limits.responseBytes = context.limits.watchResponseBytes
    shard = WatchShard(
      revision: revision, compactRevision: context.keyspace.position.compactRevision, limits: limits)
  }

  // MARK: Streams

  func open(_ call: WatchCall) -> WatchStreamID {
    if exchange(&isPaused, with: false), let position = context.member.resumeChanges(on: loop) {
      resumedAt = position.revision
      shard.publish([], revision: position.revision, compactRevision: position.compactRevision)
    }
    defer { nextStream += 1 }
    calls[nextStream] = call
    context.metrics.watchStreams.add(1)
    return nextStream
  }

  func close(_ stream: WatchStreamID) {
    guard calls.removeValue(forKey: stream) != nil else { return }
    context.metrics.watchStreams.add(-1)
    changeWatches { $0.streamClosed(stream) }
  }

  func create(_ stream: WatchStreamID, _ request: WatchRequest) {
    let current = context.keyspace.position.revision
    changeWatches { shard in
      // A negative revision is refused for that first, as in etcd.
      if request.startRevision >= 0,
        let reason = calls[stream]?.permissions.refusal(of: request.range, in: context.authState, context)
      {
        return shard.refuse(stream, reason: reason, currentRevision: current)
      }
      shard.create(stream, request, currentRevision: current)
    }
    if request.startRevision > 0 { Failpoints.reach(.watchResumed) }
  }

  func cancel(_ stream: WatchStreamID, watchID: Int64) {
    changeWatches { $0.cancel(stream, watchID: watchID) }
  }

  func requestProgress(_ stream: WatchStreamID) {
    changeWatches { $0.progressRequest(stream) }
  }

  /// The client has taken what waited for it.
  func writable(_ stream: WatchStreamID) {
    guard let call = calls[stream] else { return }
    shard.setStreamCapacity(stream, bytes: call.capacity)
    deliver()
  }

  func endStreams(_ status: GRPCStatus) {
    for stream in calls.keys.sorted() { calls[stream]?.end(status) }
  }

  /// Brings this loop's share of the gauge up to date. It is too costly to do at every change.
  func countSlowWatchers() {
    let count = shard.behindCount
    context.metrics.slowWatchers.add(Int64(count - exchange(&slowCount, with: count)))
  }

  var slowestWatchers: [MemberDiagnostics.Watcher] {
    shard.slowestWatches(limit: MemberDiagnostics.maxRows).map { lag in
      let end: [UInt8] =
        switch lag.range.end {
        case .single: []
        case .before(let key): key
        case .unbounded: [0]
        }
      return MemberDiagnostics.Watcher(
        key: Array(lag.range.start.prefix(MemberDiagnostics.maxKeyBytes)),
        rangeEnd: Array(end.prefix(MemberDiagnostics.maxKeyBytes)), client: calls[lag.stream]?.client ?? "",
        revisionsBehind: UInt64(lag.revisions))
    }
  }

  private func changeWatches(_ change: (inout WatchShard) -> Void) {
    let (watches, previous) = (shard.watchCount, shard.previousCount)
    endForbiddenWatches()
    change(&shard)
    if shard.watchCount != watches { context.metrics.watchers.add(Int64(shard.watchCount - watches)) }
    if shard.previousCount != previous {
      context.member.changePreviousWanted(by: shard.previousCount - previous)
    }
    deliver()
  }

  /// Runs before the shard is given any event. The events were applied before the state is read here, so none that
  /// followed a revocation can leave.
  private func endForbiddenWatches() {
    let state = context.authState
    let revision = state.isEnabled ? state.revision : nil
    guard revision != checkedAuthRevision, !Planted.has(.watchOutlivesRevocation) else { return }
    checkedAuthRevision = revision
    shard.endWatches { stream, range in calls[stream]?.permissions.refusal(of: range, in: state, context)
    }
  }

  // MARK: Changes

  func publish(_ changes: AppliedChanges) {
    // A batch that was on its way when the feed paused has been skipped since.
    guard changes.revision > resumedAt || (changes.revision == resumedAt && changes.changes.isEmpty) else {
      return
    }
    if calls.isEmpty, !exchange(&isPaused, with: true) { context.member.pauseChanges(on: loop) }
    changeWatches {
      $0.publish(changes.changes, revision: changes.revision, compactRevision: changes.compactRevision)
    }
  }

  /// Sends all that the shard has to say; what a client's room allows on top of it follows in the same turn.
  /// Sending may end a call and come back here: what the shard says then is taken by the loop below.
  private func deliver() {
    guard !isDelivering else { return }
    isDelivering = true
    defer { isDelivering = false }
    while true {
      let outputs = shard.takeOutputs()
      if outputs.isEmpty { break }
      let header = context.header(revision: 0)
      var touched: [(stream: WatchStreamID, call: WatchCall)] = []
      var eventCount = 0
      for output in outputs {
        let stream = output.stream
        guard let call = calls[stream] else { continue }
        if case .events(_, let events) = output { eventCount += events.events.count }
        send(output, header, to: call)
        if Failpoints.isPossible { output.reachFailpoint() }
        if touched.last?.stream != stream { touched.append((stream, call)) }
      }
      encoder.endBatch()
      context.metrics.eventsSent.add(UInt64(eventCount))
      for (stream, call) in touched { shard.setStreamCapacity(stream, bytes: call.capacity) }
    }
    catchUp()
  }

  private func send(_ output: WatchOutput, _ base: Header, to call: WatchCall) {
    func header(_ revision: Int64) -> Header {
      Header(clusterID: base.clusterID, memberID: base.memberID, revision: revision, term: base.term)
    }
    switch output {
    case .created(_, let watchID, let revision):
      call.send(WatchEncoder.created(header(revision), watchID: watchID))
    case .refused(_, let reason, let revision):
      call.send(WatchEncoder.refused(header(revision), reason: reason))
    case .cancelled(_, let watchID, let revision):
      call.send(WatchEncoder.cancelled(header(revision), watchID: watchID))
    case .compacted(_, let watchID, let compactRevision, let revision):
      call.send(WatchEncoder.compacted(header(revision), watchID: watchID, compactRevision: compactRevision))
    case .ended(_, let watchID, let reason, let revision):
      call.send(WatchEncoder.ended(header(revision), watchID: watchID, reason: reason))
    case .progress(_, let watchID, let revision):
      call.send(WatchEncoder.progress(header(revision), watchID: watchID))
    case .events(_, let events):
      if let response = encoder.chunked(header(events.revision), events) { return call.send(response) }
      call.send(encoder.events(header(events.revision), events))
    }
  }

  // MARK: History

  /// One read of history at a time, on a thread that nothing else uses: a watch that is far behind holds up
  /// nothing on this loop, and large reads and hashes don't hold up the watches.
  private func catchUp() {
    guard !isReading, let read = shard.nextCatchUp() else { return }
    isReading = true
    let bound = NIOLoopBound(self, eventLoop: loop)
    let loop = loop
    let keyspace = context.keyspace
    context.pools.history.submit { _ in
      let result: Result<(changes: [RevisionEvents], next: Int64), KeyspaceError>
      do throws(KeyspaceError) {
        result = .success(
          try keyspace.changes(
            from: read.from, through: read.through, range: read.range, wantsPrevious: read.wantsPrevious,
            maxBytes: read.maxBytes, maxRevisionBytes: read.maxRevisionBytes))
      } catch {
        result = .failure(error)
      }
      loop.execute { bound.value.caughtUp(read, result) }
    }
  }

  private func caughtUp(
    _ read: WatchCatchUp, _ result: Result<(changes: [RevisionEvents], next: Int64), KeyspaceError>
  ) {
    isReading = false
    Failpoints.reach(.watchHistoryRead)
    switch result {
    case .success(let (changes, next)):
      changeWatches { $0.history(read, changes, next: next) }
    case .failure(.responseTooLarge):
      changeWatches { $0.historyTooLarge(read) }
    case .failure(.compacted(let compactRevision)):
      changeWatches { $0.historyCompacted(read, compactRevision: compactRevision) }
    case .failure(let error):
      context.logger.critical("failed to read the keyspace for watches: \(error)")
      endStreams(GRPCStatus(error))
    }
  }

  // MARK: Time

  func startTimers() {
    let bound = NIOLoopBound(self, eventLoop: loop)
    let interval = context.limits.progressInterval
    loop.scheduleRepeatedTask(initialDelay: interval, delay: interval) { _ in
      bound.value.changeWatches { $0.progressTick() }
    }
  }
}

extension WatchOutput {
  /// The point that is reached once it is on its way.
  fileprivate func reachFailpoint() {
    switch self {
    case .created: Failpoints.reach(.watchCreated)
    case .events: Failpoints.reach(.watchEventsSent)
    case .progress: Failpoints.reach(.watchProgressSent)
    case .refused, .cancelled, .compacted, .ended: break
    }
  }
}
