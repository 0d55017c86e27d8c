internal import EtcdAPI
package import EtcdClient
internal import HTTP2
package import NIOCore
internal import PlantedBugs

/// Keeps objects with Tern's masters, or with any etcd from 3.5 on.
///
/// Each event loop of the group has its own connections to all members. A task that runs on one of the loops
/// calls and is answered there, without crossing a thread; all others are spread over them.
package final class EtcdStore: ObjectStore {
  package struct Options: Sendable {
    /// A call's time, over all its tries.
    package var timeout: TimeAmount = .seconds(10)
    /// Whether a deletion carries the last value. It makes the store send the former value with each put,
    /// too.
    package var previousValues = false
    /// A watch that has this much waiting for its reader asks the store for no more until it is read.
    package var watchBufferBytes = 8 << 20
    /// What the keys of all objects begin with, without a slash at its end.
    package var prefix: String

    package init(prefix: String = "/registry") { self.prefix = prefix }
  }

  /// Each API server begins a few epochs after a failure, and each of them may cost a creation one attempt.
  private static let maxAttempts = 20

  private let group: any EventLoopGroup
  let lanes: [StoreLane]
  let options: Options
  let monitor: AvailabilityMonitor
  let epoch: WriteEpoch
  let lostWrites = LostWriteQueue()

  /// Connects with the first call. Each loop's calls go to one member as long as it lives, so that they share
  /// packets and system calls; which one is left to chance, so that replicas differ.
  package init(
    _ store: StoreAccess, on group: any EventLoopGroup, options: Options = Options(),
    warn: (@Sendable (String) -> Void)? = nil
  ) {
    PlantedBugSetting.apply()
    let endpoints = store.endpoints
    precondition(!endpoints.isEmpty, "a store needs an endpoint")
    var client = store.options
    client.strategy = .sticky
    client.timeout = options.timeout
    // The timeout bounds them.
    client.retries.maxTries = .max
    client.requiresLeader = true
    client.tellsTimeout = false
    client.warn = warn
    self.group = group
    self.options = options
    let epoch = WriteEpoch(prefix: options.prefix)
    self.epoch = epoch
    // The probes keep the history short that an idle server has to search for a lost write.
    monitor = AvailabilityMonitor(endpoints: endpoints, options: client, on: group.next()) {
      epoch.record(revision: $0)
    }
    lanes = group.makeIterator().enumerated().map { index, loop in
      client.seed = UInt64(index) + 1
      client.firstEndpoint = Int.random(in: endpoints.indices)
      return StoreLane(endpoints: endpoints, options: client, on: loop)
    }
  }

  /// Ends what waits, and the connections as soon as nothing uses them.
  package func shutdown() async {
    for lane in lanes + monitor.lanes {
      await withCheckedContinuation { continuation in
        lane.enterInTurn {
          $0.client.shutdown()
          continuation.resume()
        }
      }
    }
  }

  /// The loop that this task runs on, else any.
  var lane: StoreLane {
    let loop = group.any()
    return lanes.first { $0.eventLoop === loop } ?? lanes[0]
  }

  // MARK: Availability

  /// Probes the store until the task is cancelled. While it finds an outage, calls fail within seconds.
  package func monitorAvailability() async { await monitor.run() }

  /// The cause of the store's outage, or nil if it is available or may be electing a leader.
  package var outage: String? { monitor.outage }

  /// Callers test `outage` first, which keeps a suspension off their usual path.
  private func failIfUnavailable(as failure: (String) -> StoreFailure) async throws(StoreFailure) {
    if let cause = await monitor.confirmedOutage() { throw failure(cause) }
  }

  // MARK: Reading

  package func get(
    _ key: [UInt8]
  ) async throws(StoreFailure) -> (object: StoredObject?, revision: Int64) {
    let response = try await range(StoreRequests.range(key))
    return (response.objects.first, response.revision)
  }

  package func currentRevision() async throws(StoreFailure) -> Int64 {
    if outage != nil { try await failIfUnavailable(as: StoreFailure.unavailable) }
    let lane = lane
    return try await withUnsafeContinuation { asker in lane.enter { $0.revisions.ask(asker) } }.get()
  }

  func range(_ request: ByteBuffer) async throws(StoreFailure) -> RangeResponse {
    if outage != nil { try await failIfUnavailable(as: StoreFailure.unavailable) }
    let result = await lane.call(RPC.KV.range, request, kind: .read)
    do throws(CallFailure) {
      let response = try RangeResponse(result.get())
      epoch.record(revision: response.revision)
      return response
    } catch {
      throw StoreFailure(error)
    }
  }

  package func page(
    prefix: [UInt8], from startKey: [UInt8]?, limit: Int, revision: Int64
  ) async throws(StoreFailure) -> StoredPage {
    guard startKey?.starts(with: prefix) ?? true else {
      throw .refused("the page begins outside of what is listed")
    }
    let end = KeyRange.end(ofPrefix: prefix)
    var page = StoredPage(objects: [], revision: revision, nextKey: startKey ?? prefix, remaining: 0)
    var size = PageSize()
    while let from = page.nextKey, limit <= 0 || page.objects.count < limit {
      let wanted = limit <= 0 ? size.objects : min(size.objects, limit - page.objects.count)
      let response: RangeResponse
      do throws(StoreFailure) {
        response = try await range(
          StoreRequests.range(
            from.isEmpty ? [0] : from, end: end, limit: Int64(wanted), revision: page.revision))
      } catch {
        guard error == .tooLarge, size.shrink(from: wanted) else { throw error }
        continue
      }
      size.learn(from: response.objects)
      if page.revision == 0 { page.revision = response.revision }
      page.remaining = max(response.count - Int64(response.objects.count), 0)
      page.nextKey = response.hasMore ? response.objects.last.map { $0.key + [0] } : nil
      if page.objects.isEmpty { page.objects = response.objects } else { page.objects += response.objects }
    }
    return page
  }

  package func watch(
    prefix: [UInt8], after revision: Int64
  ) async throws(StoreFailure) -> any StoreWatch {
    EtcdWatch(lane, prefix: prefix, after: revision, options: options)
  }

  // MARK: Writing

  package func create(
    _ key: [UInt8], value: [UInt8], ttl: Int64?
  ) async throws(StoreFailure) -> WriteOutcome {
    try await commit(StoreWrite(key: key, value: value, modRevision: 0, ttl: ttl))
  }

  package func update(
    _ key: [UInt8], value: [UInt8], at modRevision: Int64, ttl: Int64?
  ) async throws(StoreFailure) -> WriteOutcome {
    try await commit(StoreWrite(key: key, value: value, modRevision: modRevision, ttl: ttl))
  }

  package func delete(_ key: [UInt8], at modRevision: Int64) async throws(StoreFailure) -> WriteOutcome {
    try await commit(StoreWrite(key: key, value: nil, modRevision: modRevision))
  }

  package func commit(
    _ write: StoreWrite, if condition: WriteCondition
  ) async throws(StoreFailure) -> WriteOutcome? {
    try await send(write, condition)
  }

  private func commit(_ write: StoreWrite) async throws(StoreFailure) -> WriteOutcome {
    guard let outcome = try await send(write, nil) else {
      throw .refused("the store rejected a transaction whose conditions hold")
    }
    return outcome
  }

  /// Returns nil if `condition` has failed. No attempt follows another that can still be applied.
  private func send(
    _ write: StoreWrite, _ condition: WriteCondition?
  ) async throws(StoreFailure) -> WriteOutcome? {
    if outage != nil { try await failIfUnavailable(as: StoreFailure.notWritten) }
    if epoch.knownRevision == 0 { try await learnRevision() }
    let lane = lane
    var leaseID: Int64 = 0
    if write.ttl != nil { leaseID = try await lease(write.ttl, lane) }
    var hasReplacedLease = false
    var wasLost = false
    for _ in 0..<Self.maxAttempts {
      let since = epoch.knownRevision
      let assumed = write.isCreation ? epoch.condition : nil
      let request = StoreRequests.write(write, lease: leaseID, epoch: assumed, condition: condition)
      let failure: CallFailure
      do throws(CallFailure) {
        let response = try await transact(request, kind: .write, lane)
        if wasLost, response.isDone, await !lostWrites.claim(write.key, at: response.revision) { continue }
        if let outcome = response.outcome(of: write) { return outcome }
        guard let assumed else { return nil }
        let current = response.object(at: assumed.key)?.modRevision ?? 0
        if current == assumed.modRevision { return nil }
        epoch.record(epoch: current)
        continue
      } catch {
        failure = error
      }
      if leaseID != 0, failure.status.code == .notFound, !hasReplacedLease {
        // It was revoked, or lost with the store's data.
        hasReplacedLease = true
        lane.enter { [leaseID] in $0.leases.forget(leaseID) }
        leaseID = try await lease(write.ttl, lane)
        continue
      }
      // After a whole timeout without a response, there would be none to a question either.
      guard failure.leavesOpen, failure.status.code != .deadlineExceeded else {
        throw StoreFailure(ofWrite: failure)
      }
      if PlantedStoreClientBug.repeatsLostWrite.isPlanted { continue }
      wasLost = true
      let lost = LostWrite(write: write, since: since)
      guard write.isCreation else { return try await resolveChange(lost, request, lane) }
      if let revision = try await appliedRevision(of: lost) { return .done(revision: revision) }
    }
    throw .notWritten("failures of members voided \(Self.maxAttempts) attempts at the write")
  }

  private func learnRevision() async throws(StoreFailure) {
    do throws(StoreFailure) {
      epoch.record(revision: try await currentRevision())
    } catch {
      if case .unavailable(let cause) = error { throw StoreFailure.notWritten(cause) }
      throw error
    }
  }

  /// 0, which is none, where no time to live is wanted.
  private func lease(_ ttl: Int64?, _ lane: StoreLane) async throws(StoreFailure) -> Int64 {
    guard let ttl, ttl > 0 else { return 0 }
    let result = await withUnsafeContinuation { asker in lane.enter { $0.leases.ask(for: ttl, asker) } }
    if case .failure(.unavailable(let cause)) = result { throw .notWritten(cause) }
    return try result.get()
  }

  func transact(
    _ request: ByteBuffer, kind: RetryPolicy.Kind, _ lane: StoreLane
  ) async throws(CallFailure) -> WriteResponse {
    let result = await lane.call(RPC.KV.txn, request, kind: kind)
    let response = try WriteResponse(result.get())
    epoch.record(revision: response.revision)
    return response
  }
}
