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
  /// Invariant: a group that has `changes` is in `queue`.
  private let known = Mutex(Known())
  private var queue: MeteredQueue { components.context.crdQueue }

  init(components: ServerComponents, logger: Logger) {
    self.components = components
    self.logger = logger
    hasSynced = ReadyFlag(components.health, "crd-informer-synced")
    components.context.informerProgress.expect(Self.resource)
  }

  private struct Known {
    /// What is still to be reconciled, by group and name. Nil stands for a deletion.
    var changes: [String: [String: JSONValue?]] = [:]
    /// What is still to be served. The CRDs of the first list are served together.
    var unserved: [GroupResource: [ServedResource]] = [:]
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
      let resource = Self.resource(definedBy: name)
      let versions = servedVersions(of: object, as: resource)
      let isReady = self.known.withLock { known in
        self.queue.add(resource.group)
        known.changes[resource.group, default: [:]].updateValue(object, forKey: name)
        known.unserved[resource] = versions
        return known.hasSynced
      }
      guard isReady else { return }
      serve()
      // The decoded parameters of admission policies retain the schemas of their CRDs.
      if object == nil { components.context.reader.forgetReads() }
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

  /// A CRD's name is its plural and its group.
  private static func resource(definedBy name: String) -> GroupResource {
    let plural = name.prefix { $0 != "." }
    return GroupResource(group: String(name[plural.endIndex...].dropFirst()), resource: String(plural))
  }

  private func servedVersions(of object: JSONValue?, as resource: GroupResource) -> [ServedResource] {
    guard let object, object.holds("Established"), let crd = try? CRD(object) else { return [] }
    // A status that was edited to accept another plural must not take the resource of another CRD.
    return crd.served.map { ServedResource(crd, $0, components.context.webhooks) }
      .filter { $0.groupResource == resource }
  }

  private func serve() {
    let changes = known.withLock { exchange(&$0.unserved, with: [:]) }
    components.builder.serve(custom: changes, in: components.handlers)
  }

  /// One group after the other, each until it has worked. Finalizing a CRD takes as long as its objects
  /// want, and so goes on beside.
  private func reconcile(
    at changes: AsyncStream<Void>, again: AsyncStream<Void>.Continuation, _ handler: ResourceHandler
  ) async {
    await withDiscardingTaskGroup { finalizers in
      var groups: [String: CRDGroup] = [:]
      for await _ in changes {
        var failed: [String] = []
        for group in queue.keys {
          queue.begin(group)
          var crds = groups.removeValue(forKey: group) ?? CRDGroup()
          let changed: [String: JSONValue?] = known.withLock { $0.changes.removeValue(forKey: group) ?? [:] }
          for (name, object) in changed { crds.observe(name, object) }
          let objects = crds.takeDue()
          for object in newlyTerminating(objects) {
            finalizers.addTask { await self.finalize(object, handler) }
          }
          if await !reconcile(objects, in: &crds, handler) { failed.append(group) }
          if !crds.isEmpty { groups[group] = crds }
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

  /// Brings the names and conditions of these CRDs up to date. Returns false if that failed for some.
  private func reconcile(_ objects: [JSONValue], in group: inout CRDGroup, _ handler: ResourceHandler) async
    -> Bool
  {
    var isDone = true
    for object in objects {
      let wanted = CRDStatus.reconciled(object, in: group, now: SystemClock.now())
      guard wanted["status"] != object["status"] else { continue }
      let scope = ObjectScope(handler.served, subresource: "status", name: object.name)
      let call = WriteCall(scope, options: WriteOptions(), user: .server, manager: "tern")
      do throws(APIStatus) {
        let written = try await handler.registry.guaranteedUpdate(call) {
          [group] (current) throws(APIStatus) in
          guard let current else { throw scope.notFound() }
          return CRDStatus.reconciled(current, in: group, now: SystemClock.now())
        }.object(handler.registry.codec)
        group.recordWrite(written)
      } catch {
        guard error.reason != "NotFound" else { continue }
        group.recordFailedWrite(wanted)
        isDone = false
        logger.warning(
          "failed to update CRD status; retrying",
          metadata: ["name": "\(object.name)", "error": "\(error.message)"])
      }
    }
    return isDone
  }
}
