package import KubeClient
package import KubeObject
package import KubeSchema

/// Keeps a store in sync with the objects of a resource: does what `ReflectorState` decides. They come
/// without managedFields, which only servers need.
package struct Reflector: Sendable {
  private let client: KubeClient
  private let resource: GroupVersionResource
  private let namespace: String
  private let selection: ListOptions
  /// Hears all changes, in their order.
  private let store: @Sendable (ReflectorState.Change) async -> Void
  /// What is kept of an object; its metadata must keep namespace, name and resource version.
  private let transform: @Sendable (inout JSONValue) -> Void

  package init(
    _ client: KubeClient, _ resource: GroupVersionResource, in namespace: String = "",
    _ selection: ListOptions = ListOptions(),
    transform: @escaping @Sendable (inout JSONValue) -> Void = { _ in },
    store: @escaping @Sendable (ReflectorState.Change) async -> Void
  ) {
    self.client = client
    self.resource = resource
    self.namespace = namespace
    self.selection = selection
    self.transform = transform
    self.store = store
  }

  /// Until the task is cancelled.
  package func run() async {
    var core = ReflectorState(selection, seed: .random(in: 0 ... .max))
    var watch: Watch?
    var step = core.begin()
    while !Task.isCancelled {
      if let change = step.change { await store(change) }
      do throws(APIStatus) {
        switch step.next {
        case .list(let options):
          watch = nil
          var page = try await client.list(resource, in: namespace, options)
          for index in page.items.indices {
            page.items[index].remove("metadata", "managedFields")
            transform(&page.items[index])
          }
          step = core.listed(page)
        case .watch(let options):
          watch = nil
          watch = try await client.watch(resource, in: namespace, options)
          watch?.skipsManagedFields = true
          step = core.opened(.now)
        case .read:
          if var event = try await watch?.next() {
            if event.kind != .bookmark { transform(&event.object) }
            step = core.received(event)
          } else {
            watch = nil
            step = core.ended(nil, .now)
          }
        case .pause(let duration):
          watch = nil
          try? await Task.sleep(for: duration)
          step = core.paused()
        }
      } catch {
        watch = nil
        guard !error.isCancelled else { return }
        if !error.isUnreachable, !error.isExpired {
          client.report("failed to watch \(resource.groupResource): \(error.message)")
        }
        step = core.ended(error, .now)
      }
    }
  }
}
