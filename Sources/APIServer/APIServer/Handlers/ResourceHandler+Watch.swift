internal import Catalog
internal import ConversionWebhooks
internal import FlowControl
internal import HTTP
internal import KubeAccess
internal import KubeObject
internal import MetricTypes
internal import NIOCore
internal import Registry
internal import WatchCache

extension ResourceHandler {
  /// Seconds that a watch lasts when its client doesn't say: drawn from upstream's range, so that not all
  /// come back at once.
  private static let defaultTimeouts = 1800..<3600
  /// Clocks can't count what some clients mean by "for ever".
  private static let maxTimeout = Int(Int32.max)

  /// Changes as they come, after a version or after the state that is there.
  func watch(
    _ call: APICall, on timers: any EventLoopGroup, _ open: OpenWatches, counting sent: Counter
  ) async throws(APIStatus) -> WebResponse {
    if let reason = open.refusal { throw .serviceUnavailable(reason, retryAfter: 1) }
    let options = try ListOptions(call.query, isWatch: true)
    var format = try call.format(offer(.many, isWatch: true))
    // They are often half of an object, and Tern's components do not read them.
    format.omitsManagedFields = call.query[WellKnownParameter.noManagedFields] == "true"
    var scope = scope(call.info)
    scope.name = ""
    var cacheScope = try cacheScope(scope, options)
    if let filter = OwnershipFilter(served, call.query) { cacheScope.hidesUpdate = { filter.hides($0, $1) } }
    try NodeFilter.narrow(&cacheScope, of: served, by: call.query)
    let writer = try writer(format, call.query)
    let view = convertedView(options, writer)
    cacheScope.includesPrevious = view?.isFiltered ?? false
    if !call.info.name.isEmpty {
      // The older form of the path names the object.
      guard options.fields.isEverything || options.fields.required("metadata.name") == call.info.name else {
        throw .badRequest("fieldSelector metadata.name doesn't match requested name")
      }
      cacheScope.prefix = Array(scope.key(of: call.info.name).utf8)
      cacheScope.isSingleKey = true
    }
    let seconds =
      options.timeout.flatMap { $0 > 0 ? min($0, Self.maxTimeout) : nil }
      ?? Self.defaultTimeouts.lowerBound + registry.environment.random(Self.defaultTimeouts.count)
    var request = WatchRequest(
      scope: cacheScope, start: try Self.start(options), bookmarks: options.sendsBookmarks,
      deadline: .now + .seconds(seconds))
    let events = CachedEvents(EventWriter(writer))
    var headers = Responses.headers(format.contentType(stream: true))
    // Tern's components ask for this to learn when their caches are current, which otherwise takes a relist.
    if call.query[WellKnownParameter.catchUp] == "true", options.sendsBookmarks, case .after = request.start {
      request.reportsCatchUp = true
      headers["tern-catch-up"] = "true"
    }
    var workers = call.takeWatchWorkers()
    var initial: (bulk: BulkRequest, showsEnd: Bool)?
    if case .state(let version, let showsEnd) = request.start, let bulk = workers?.initial {
      request.start = .state(version, endBookmark: true)
      initial = (bulk, showsEnd)
    }
    workers?.initial = nil
    request.limiter = workers
    let watcher: any CacheWatcher
    do throws(CacheFailure) {
      watcher = try await cache.watch(request)
    } catch {
      switch error {
      case .expired, .tooLargeVersion:
        // Clients take an event for the end of this version, and an answer's code for a reason to try it again.
        return .stream(status: 200, headers: headers) { try await $0.write(events.error(error.status)) }
      default: throw error.status
      }
    }
    return .stream(status: 200, headers: headers) { [initial, workers, drain = call.request.drain] out in
      let timer = timers.next().scheduleTask(in: .seconds(Int64(seconds))) { watcher.cancel() }
      let number = open.add(watcher)
      let observer = drain?.addObserver { watcher.cancel() }
      defer {
        if let observer { drain?.removeObserver(observer) }
        open.remove(number)
        timer.cancel()
        watcher.cancel()
      }
      var events = events
      if let (bulk, showsEnd) = initial {
        let continued = try await bulk.write(to: out) { [events] out in
          try await Self.send(
            watcher, events, view, to: out, counting: sent, untilInitialEnd: showsEnd ? .shown : .hidden)
        }
        guard let continued else { return }
        events = continued
      }
      try await Self.send(watcher, events, view, to: out, counting: sent, workers: workers)
    }
  }

  /// Whether the client asked for the bookmark that ends the initial events.
  private enum InitialEnd { case shown, hidden }

  /// Returns nil when the watch has ended, and else the writer for the events after the initial ones.
  /// - workers: nil if it runs on them already.
  @discardableResult
  private static func send(
    _ watcher: any CacheWatcher, _ events: CachedEvents, _ view: ConvertedView?, to out: any WebWriter,
    counting sent: Counter, workers: WatchWorkers? = nil, untilInitialEnd end: InitialEnd? = nil
  ) async throws -> CachedEvents? {
    var events = events
    let outlet = view == nil && end == nil ? events.outlet(to: out, counting: sent) : nil
    while true {
      do throws(CacheFailure) {
        guard var batch = try await watcher.next(outlet: outlet) else { return nil }
        var isInitialEnd = false
        if end != nil, case .bookmark(_, endsInitialEvents: true)? = batch.last { isInitialEnd = true }
        if isInitialEnd, end == .hidden { batch.removeLast() }
        // With an outlet, a batch of small events is encoded once for all watchers. It stays on the loop, because
        // one turn for each batch could not keep up with the small writes there.
        let isLarge =
          outlet == nil
          ? batch.reduce(0) { $0 + $1.size } > RequestWork.inlineBytes : batch.contains(where: \.isLarge)
        if isLarge, let workers {
          try await workers.workers.run(for: workers.flow) { () async throws(CacheFailure) in
            try await send(batch, &events, view, to: out, counting: sent)
          }
        } else {
          try await send(batch, &events, view, to: out, counting: sent)
        }
        if isInitialEnd { return events }
      } catch {
        // The client goes on from the last version that it saw, or lists anew.
        switch error {
        case .expired, .store: try await out.write(events.error(error.status))
        default: break
        }
        return nil
      }
    }
  }

  /// Throws `stopped` if the watch cannot go on.
  private static func send(
    _ batch: [CacheEvent], _ events: inout CachedEvents, _ view: ConvertedView?, to out: any WebWriter,
    counting sent: Counter
  ) async throws(CacheFailure) {
    guard !Task.isCancelled else { throw .stopped }
    let bytes: [UInt8]
    if let view, view.isNeeded(for: batch) {
      do throws(APIStatus) {
        bytes = try await events.frames(batch, view)
      } catch {
        // Going on would skip events.
        try await write(events.error(error), out)
        throw .stopped
      }
      if bytes.isEmpty { return }
    } else {
      bytes = events.frames(batch)
    }
    sent.add(UInt64(batch.count))
    try await write(bytes, out)
  }

  private static func write(_ bytes: [UInt8], _ out: any WebWriter) async throws(CacheFailure) {
    do {
      try await out.write(bytes)
    } catch {
      throw .stopped
    }
  }

  /// Without a version a watch begins with the state that is there; with one, after it.
  private static func start(_ options: ListOptions) throws(APIStatus) -> WatchRequest.Start {
    let match = try VersionText.match(options.resourceVersion, nil)
    if let sends = options.sendsInitialEvents {
      if sends { return .state(match, endBookmark: options.sendsBookmarks) }
      if case .notOlderThan(let revision) = match { return .after(revision) }
      return .after(0)
    }
    switch match {
    case .notOlderThan(let revision), .exact(let revision): return .after(revision)
    case .consistent, .any: return .state(match, endBookmark: false)
    }
  }
}
