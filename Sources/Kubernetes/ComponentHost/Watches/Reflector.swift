internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// Lists and watches one subscription, and reports its updates.
///
/// `@unchecked Sendable`: the state belongs to the loop of `executor`.
final class Reflector: @unchecked Sendable {
  private static let pageSize = 1000

  private let subscription: Subscription
  private let client: KubeClient
  private let executor: ComponentExecutor
  private let report: ([WatchUpdate]) -> Void
  private let path: String
  private var state = ReflectorState(seed: .random(in: .min ... .max))
  private var decoder: ObjectDecoder
  private var task: Task<Void, Never>?
  private var isWatching = false

  init(
    _ subscription: Subscription, client: KubeClient, executor: ComponentExecutor,
    report: @escaping ([WatchUpdate]) -> Void
  ) {
    self.subscription = subscription
    self.client = client
    self.executor = executor
    self.report = report
    path = RequestText.path(subscription.resource, namespace: subscription.namespace)
    decoder = ObjectDecoder(
      subscription.onlyOwnership ? .ownership : subscription.onlyMetadata ? .metadata : .everything)
  }

  func start() {
    stop()
    task = executor.start { await self.run() }
  }

  func stop() {
    task.take()?.cancel()
    isWatching = false
  }

  func synchronize() {
    state.requestBarrier()
    if isWatching, state.needsNewStep { start() }
  }

  /// A task that was cancelled must not touch the state again: its successor may be running.
  private func run() async {
    var failure: APIStatus?
    while !Task.isCancelled {
      let pause = state.pause(after: failure.take(), at: executor.uptime)
      if pause > .zero { try? await Task.sleep(for: pause) }
      guard !Task.isCancelled else { return }
      do throws(APIStatus) {
        switch state.nextStep(at: executor.uptime) {
        case .list: try await list()
        case .watch(let version, let catchesUp): try await watch(from: version, catchesUp: catchesUp)
        }
      } catch {
        guard !Task.isCancelled else { return }
        isWatching = false
        failure = error
        report(state.failed(error))
      }
    }
  }

  private func list() async throws(APIStatus) {
    var options = selection
    options.limit = Self.pageSize
    var objects: [PackedObject] = []
    while true {
      let (query, accept) = (options.query, accept(isList: true))
      let response = try await client.counting("GET") { () async throws(APIStatus) in
        (200, try await client.raw("GET", path, query: query, accept: accept))
      }
      guard !Task.isCancelled else { throw .cancelled }
      let page = try decoder.page(response.body)
      objects += page.objects
      options.continuation = page.continuation
      guard page.continuation.isEmpty else { continue }
      let barriers = state.listed(at: page.resourceVersion)
      return report([.replace(objects, resourceVersion: page.resourceVersion)] + barriers)
    }
  }

  private func watch(from version: String, catchesUp: Bool) async throws(APIStatus) {
    var options = selection
    options.resourceVersion = version
    options.allowsBookmarks = true
    options.timeoutSeconds = state.watchTimeoutSeconds()
    let query =
      [("watch", "true"), (WellKnownParameter.noManagedFields, "true")] + options.query
      + (catchesUp ? [(WellKnownParameter.catchUp, "true")] : [])
    isWatching = true
    let stream = try await client.counting("GET", isWatch: true) { () async throws(APIStatus) in
      (200, try await client.stream(path, query: query, accept: accept(isList: false)))
    }
    guard !Task.isCancelled else { throw .cancelled }
    guard let updates = state.watchOpened(catchesUp: stream.header("tern-catch-up") == "true") else {
      return isWatching = false
    }
    report(updates)
    let isProtobuf = stream.header("content-type")?.hasPrefix(ObjectDecoder.protobufType) ?? false
    var frames = WatchFrames(isProtobuf: isProtobuf)
    while let bytes = try await stream.next() {
      guard !Task.isCancelled else { throw .cancelled }
      frames.add(bytes)
      try deliver(&frames, isProtobuf: isProtobuf)
      if !Task.isCancelled, state.needsNewStep { return isWatching = false }
    }
    guard !Task.isCancelled else { throw .cancelled }
    isWatching = false
    if state.endedEarly(at: executor.uptime) { throw .serviceUnavailable("the server ended the watch") }
  }

  private func deliver(_ frames: inout WatchFrames, isProtobuf: Bool) throws(APIStatus) {
    var updates: [WatchUpdate] = []
    defer { report(updates) }
    while let frame = try frames.next() {
      let (kind, object) = try decoder.event(frame, isProtobuf: isProtobuf)
      let version = Unstructured(object).resourceVersion
      if kind == .bookmark {
        updates += state.bookmark(at: version)
      } else if state.advance(to: version) {
        updates.append(kind == .deleted ? .remove(object) : .put(object))
      }
    }
  }

  private var selection: ListOptions {
    var options = ListOptions(
      labelSelector: subscription.labelSelector, fieldSelector: subscription.fieldSelector)
    options.onlyOwnership = subscription.onlyOwnership
    options.onlyAddresses = subscription.onlyAddresses
    options.nodeRange = subscription.nodeRange
    return options
  }

  /// Custom resources come as JSON, unless only their metadata is wanted.
  private func accept(isList: Bool) -> String {
    let json = ObjectDecoder.jsonType(onlyMetadata: subscription.onlyMetadata, isList: isList)
    guard subscription.onlyMetadata else {
      let isBuiltIn = Schema.shared.resource(subscription.resource) != nil
      return isBuiltIn ? "\(ObjectDecoder.protobufType),\(json)" : json
    }
    return "\(ObjectDecoder.protobufType)\(ObjectDecoder.metadataForm(isList: isList)),\(json)"
  }
}
