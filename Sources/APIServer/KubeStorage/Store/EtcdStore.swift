internal import EtcdAPI
package import EtcdClient
internal import HTTP2
package import NIOCore

/// Keeps objects with Tern's masters, or with any etcd from 3.5 on.
///
/// Each event loop of the group has its own connections to all members. A task that runs on one of the loops
/// calls and is answered there, without crossing a thread; all others are spread over them.
package final class EtcdStore: ObjectStore {
  package struct Options: Sendable {
    /// How long a call is retried. A try that is under way then gets five times as long again.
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

  private let group: any EventLoopGroup
  let lanes: [StoreLane]
  let options: Options
  let monitor: AvailabilityMonitor
  let epoch: WriteEpoch
  let lostWrites = LostWriteQueue()

  /// Connects with the first call. Each loop's calls go to one member as long as it lives, so that they share
  /// packets and system calls; which one is left to chance, so that replicas differ.
  package convenience init(
    _ store: StoreAccess, on group: any EventLoopGroup, options: Options = Options(),
    warn: (@Sendable (String) -> Void)? = nil
  ) {
    self.init(store, on: group, options: options, warn: warn, connect: nil)
  }

  init(
    _ store: StoreAccess, on group: any EventLoopGroup, options: Options, warn: (@Sendable (String) -> Void)?,
    connect: StoreLane.Connect?
  ) {
    PlantedBugSetting.apply()
    let endpoints = store.endpoints
    precondition(!endpoints.isEmpty, "a store needs an endpoint")
    var client = store.options
    client.strategy = .sticky
    client.timeout = options.timeout
    client.gracePeriod = options.timeout * 5
    // The timeout bounds them.
    client.retries.maxTries = .max
    client.requiresLeader = true
    client.tellsTimeout = false
    client.warn = warn
    self.group = group
    self.options = options
    epoch = WriteEpoch(prefix: options.prefix, writer: .random(in: 0 ... .max))
    lanes = group.makeIterator().enumerated().map { index, loop in
      client.seed = UInt64(index) + 1
      client.firstEndpoint = Int.random(in: endpoints.indices)
      return StoreLane(endpoints: endpoints, options: client, on: loop, connect: connect)
    }
    monitor = AvailabilityMonitor(endpoints: endpoints, options: client, lanes: lanes, epoch: epoch)
  }

  /// Ends what waits, and the connections as soon as nothing uses them.
  package func shutdown() async {
    for lane in lanes + monitor.probes {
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
  /// - onStall: gets the index of a member that is avoided although it responds to pings.
  package func monitorAvailability(onStall: @escaping @Sendable (Int) -> Void) async {
    await monitor.run(onStall: onStall)
  }

  /// Takes the verdict of the pings of a member. `index` is its place among the endpoints.
  package func recordPings(of index: Int, areMissed: Bool) {
    monitor.recordPings(of: index, areMissed: areMissed)
  }

  package var health: StoreHealth { monitor.health }

  /// The cause of the store's outage, or nil if it is available or may be electing a leader.
  package var outage: String? { monitor.outage }

  /// Callers test `outage` first, which keeps a suspension off their usual path.
  private func failIfUnavailable() async throws(StoreFailure) {
    if let cause = await monitor.confirmedOutage() { throw .unavailable(cause) }
  }

  // MARK: Reading

  package func get(
    _ key: [UInt8]
  ) async throws(StoreFailure) -> (object: StoredObject?, revision: Int64) {
    let response = try await range(StoreRequests.range(key))
    return (response.objects.first, response.revision)
  }

  package func currentRevision() async throws(StoreFailure) -> Int64 {
    if outage != nil { try await failIfUnavailable() }
    let lane = lane
    return try await withUnsafeContinuation { asker in lane.enter { $0.revisions.ask(asker) } }.get()
  }

  func range(_ request: ByteBuffer) async throws(StoreFailure) -> RangeResponse {
    if outage != nil { try await failIfUnavailable() }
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
    if needsPreparation { try await prepareWrite() }
    return try await StoreWriter(self, epoch: epoch).commit(write, if: condition)
  }

  private func commit(_ write: StoreWrite) async throws(StoreFailure) -> WriteOutcome {
    if needsPreparation { try await prepareWrite() }
    return try await StoreWriter(self, epoch: epoch).commit(write)
  }

  private var needsPreparation: Bool { outage != nil || epoch.knownRevision == 0 }

  /// Fails during an outage, and otherwise learns a revision from which the search for a lost write can start.
  private func prepareWrite() async throws(StoreFailure) {
    do throws(StoreFailure) {
      epoch.record(revision: try await currentRevision())
    } catch {
      if case .unavailable(let cause) = error { throw StoreFailure.notWritten(cause) }
      throw error
    }
  }
}
