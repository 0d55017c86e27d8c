package import KubeClient
package import KubeObject
package import KubeSchema
internal import Synchronization

/// The objects of a resource at hand, in sync with the server, for any number of readers; and handlers that
/// hear each change. Memory: all objects, as `transform` leaves them.
package actor Informer {
  /// Called one after another, and the next change waits for it: it should put a key into a work queue, and
  /// return. What it reads from the informer is at least as new as the change.
  package typealias Handler = @Sendable (ObjectChange) -> Void

  package struct Options: Sendable {
    package var namespace = ""
    package var selection = ListOptions()
    package var indexes: [String: IndexedObjects.Index] = [:]
    /// Tells handlers of all objects again and again; nil: never.
    package var resyncPeriod: Duration?
    /// Must leave namespace, name, uid and resource version in metadata.
    package var transform: @Sendable (inout JSONValue) -> Void = { _ in }

    package init(
      namespace: String = "", labelSelector: String = "", fieldSelector: String = "",
      indexes: [String: IndexedObjects.Index] = [:]
    ) {
      self.namespace = namespace
      selection.labelSelector = labelSelector
      selection.fieldSelector = fieldSelector
      self.indexes = indexes
    }
  }

  package nonisolated let resource: GroupVersionResource
  private nonisolated let client: KubeClient
  private nonisolated let options: Options
  private nonisolated let objects: Mutex<IndexedObjects>
  private nonisolated let synced = Mutex(false)
  private var handlers: [(id: Int, handler: Handler)] = []
  private var lastID = 0

  package init(_ client: KubeClient, _ resource: GroupVersionResource, _ options: Options = Options()) {
    self.client = client
    self.resource = resource
    self.options = options
    objects = Mutex(IndexedObjects(indexes: options.indexes))
  }

  /// Follows the server until the task is cancelled. Call it once.
  package nonisolated func run() async {
    let reflector = Reflector(
      client, resource, in: options.namespace, options.selection, transform: options.transform
    ) { [weak self] change in await self?.apply(change) }
    guard let period = options.resyncPeriod else { return await reflector.run() }
    await withTaskGroup { group in
      group.addTask { await reflector.run() }
      group.addTask {
        while !Task.isCancelled {
          try? await Task.sleep(for: period)
          if !Task.isCancelled { await self.resync() }
        }
      }
    }
  }

  private func apply(_ change: ReflectorState.Change) {
    for change in objects.withLock({ $0.apply(change) }) { notify(change) }
    if case .replace = change { synced.withLock { $0 = true } }
  }

  private func resync() {
    for object in objects.withLock({ $0.all }) { notify(.updated(old: object, new: object)) }
  }

  private func notify(_ change: ObjectChange) {
    for (_, handler) in handlers { handler(change) }
  }

  // MARK: Handlers

  /// The handler hears of the objects that are there first, before this returns. Gives what `remove` takes.
  @discardableResult
  package func add(_ handler: @escaping Handler) -> Int {
    for object in objects.withLock({ $0.all }) { handler(.added(object)) }
    lastID += 1
    handlers.append((lastID, handler))
    return lastID
  }

  package func remove(handler id: Int) { handlers.removeAll { $0.id == id } }

  // MARK: Reading

  /// The objects that the server had when this began have come, and all handlers heard of them.
  package nonisolated var hasSynced: Bool { synced.withLock { $0 } }

  /// false when the task was cancelled before.
  package nonisolated func waitUntilSynced() async -> Bool {
    while !hasSynced {
      do { try await Task.sleep(for: .milliseconds(20)) } catch { return false }
    }
    return true
  }

  package nonisolated func object(_ name: String, in namespace: String = "") -> JSONValue? {
    objects.withLock { $0[ObjectKey(namespace: namespace, name: name)] }
  }

  package nonisolated func object(_ key: ObjectKey) -> JSONValue? { objects.withLock { $0[key] } }
  package nonisolated func all() -> [JSONValue] { objects.withLock { $0.all } }
  package nonisolated func objects(in namespace: String) -> [JSONValue] {
    objects.withLock { $0.objects(in: namespace) }
  }

  package nonisolated func objects(by index: String, _ value: String) -> [JSONValue] {
    objects.withLock { $0.objects(by: index, value) }
  }

  package nonisolated var count: Int { objects.withLock { $0.count } }
}
