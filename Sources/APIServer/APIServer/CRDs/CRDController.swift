internal import Catalog
internal import CustomResources
internal import FlowControl
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import Logging
internal import Registry
internal import Synchronization

/// Serves custom resources as their CRDs specify, from the moment that a CRD is seen. Each server
/// reconciles names and conditions by itself: all come to the same, and who is late has nothing to write.
final class CRDController: Sendable {
  private let components: ServerComponents
  private let logger: Logger
  private let hasSynced: ReadyFlag
  /// Invariant: `objects` and `crds` are of one state, and a group that changed is in `queue`.
  private let known = Mutex(Known())
  private var queue: MeteredQueue { components.context.crdQueue }

  init(components: ServerComponents, logger: Logger) {
    self.components = components
    self.logger = logger
    hasSynced = ReadyFlag(components.health, "crd-informer-synced")
    components.context.informerProgress.expect(Self.resource)
  }

  private struct Known {
    /// By name, as stored.
    var objects: [String: JSONValue] = [:]
    /// Read once for each state.
    var crds: [String: CRD] = [:]
    /// UIDs of those whose end is under way.
    var finalizing: Set<String> = []
    var hasSynced = false
  }

  static let resource = GroupResource(group: "apiextensions.k8s.io", resource: "customresourcedefinitions")

  /// Until the task is cancelled.
  func run() async {
    // A schema's patterns can take seconds to compile, and the global executor feeds the watch caches.
    await components.context.workers.run(for: FlowKey(name: "crd-controller")) { await follow() }
  }

  private func follow() async {
    let progress = components.context.informerProgress
    guard let handler = components.handlers.current.handler(Self.resource) else {
      progress.markStarted(Self.resource)
      components.gate.markCRDsSynced()
      return hasSynced.set()
    }
    let (changes, changed) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    async let reconciling: Void = reconcile(at: changes, again: changed, handler)
    var informer = CacheInformer(handler: handler)
    informer.onStart = { progress.markStarted(Self.resource) }
    await informer.run { _, name, object in
      let crd = object.flatMap { try? CRD($0) }
      let isReady = self.known.withLock { known in
        if let any = object ?? known.objects[name] { self.queue.add(Self.group(of: any)) }
        known.objects[name] = object
        known.crds[name] = crd
        return known.hasSynced
      }
      guard isReady else { return }
      serve()
      changed.yield()
    } hasSynced: {
      known.withLock { $0.hasSynced = true }
      serve()
      components.gate.markCRDsSynced()
      hasSynced.set()
      changed.yield()
    }
    await reconciling
  }

  private static func group(of crd: JSONValue) -> String {
    crd.at("spec", "group")?.string ?? ""
  }

  private func serve() {
    let sorted = known.withLock { $0.crds.values }.sorted {
      ($0.group, $0.plural) < ($1.group, $1.plural)
    }
    let served = sorted.flatMap { crd in
      crd.served.map { ServedResource(crd, $0, components.context.webhooks) }
    }
    components.builder.serve(custom: served, in: components.handlers)
  }

  /// One group after the other, each until it has worked. Finalizing a CRD takes as long as its objects
  /// want, and so goes on beside.
  private func reconcile(
    at changes: AsyncStream<Void>, again: AsyncStream<Void>.Continuation, _ handler: ResourceHandler
  ) async {
    await withDiscardingTaskGroup { finalizers in
      for await _ in changes {
        var failed: [String] = []
        for group in queue.keys {
          queue.begin(group)
          let objects = known.withLock { $0.objects.values }.filter { Self.group(of: $0) == group }
          for object in newlyTerminating(objects) {
            finalizers.addTask { await self.finalize(object, handler) }
          }
          if await !reconcile(objects, handler) { failed.append(group) }
        }
        guard !failed.isEmpty else { continue }
        for group in failed { queue.add(group) }
        do { try await Task.sleep(for: .seconds(1)) } catch { return }
        again.yield()
      }
    }
  }

  /// Each is given out once.
  private func newlyTerminating(_ crds: [JSONValue]) -> [JSONValue] {
    known.withLock { known in
      crds.filter { CRDFinalizer.isWanted(by: $0) && known.finalizing.insert($0.uid).inserted }
    }
  }

  private func finalize(_ crd: JSONValue, _ handler: ResourceHandler) async {
    await CRDFinalizer(components: components, handler: handler, crd: crd, logger: logger).run()
    known.withLock { _ = $0.finalizing.remove(crd.uid) }
  }

  /// Brings names and conditions of a group's CRDs up to date; false where that failed for some. In the
  /// order in which they were stored, so that all replicas give a disputed name to the same one.
  private func reconcile(_ group: [JSONValue], _ handler: ResourceHandler) async -> Bool {
    var objects = group.sorted { Int64($0.resourceVersion) ?? 0 < Int64($1.resourceVersion) ?? 0 }
    var isDone = true
    for (at, object) in objects.enumerated() {
      let others = Array(objects[..<at] + objects[(at + 1)...])
      let wanted = CRDStatus.reconciled(object, others: others, now: SystemClock.now())
      guard wanted["status"] != object["status"] else { continue }
      let scope = ObjectScope(handler.served, subresource: "status", name: object.name)
      let call = WriteCall(scope, options: WriteOptions(), user: .server, manager: "tern")
      do throws(APIStatus) {
        objects[at] = try await handler.registry.guaranteedUpdate(call) { (current) throws(APIStatus) in
          guard let current else { throw scope.notFound() }
          return CRDStatus.reconciled(current, others: others, now: SystemClock.now())
        }.object(handler.registry.codec)
      } catch {
        guard error.reason != "NotFound" else { continue }
        // It may have been written.
        objects[at] = wanted
        isDone = false
        logger.warning(
          "failed to update CRD status; retrying",
          metadata: ["name": "\(object.name)", "error": "\(error.message)"])
      }
    }
    return isDone
  }
}
