internal import KubeClient
internal import KubeObject
internal import KubeSchema

/// Some objects as they were listed, and a way to sleep until they change.
struct ObjectSelection: Sendable {
  let items: [JSONValue]
  private let path: String
  /// With the version of the list.
  private var options: ListOptions

  init(
    _ resource: GroupVersionResource, namespace: String = "", _ options: ListOptions, _ client: KubeClient
  ) async throws {
    path = RequestText.path(resource, namespace: namespace)
    let list = try await client.raw("GET", path, query: options.query).json()
    items = list.array(at: "items")
    self.options = options
    self.options.limit = 0
    self.options.resourceVersion = list.string(at: "metadata", "resourceVersion")
  }

  init(_ resource: GroupVersionResource, namespace: String = "", name: String, _ client: KubeClient)
    async throws
  {
    try await self.init(
      resource, namespace: namespace, ListOptions(fieldSelector: "metadata.name=" + name), client)
  }

  /// Changes of the other objects no longer count.
  mutating func narrow(to name: String) { options.fieldSelector = "metadata.name=" + name }

  /// Returns at the first change of any of them, or after `limit`, by default 10 to 20 minutes.
  static func waitForChange(
    _ selections: [ObjectSelection], _ client: KubeClient, atMost limit: Duration? = nil
  ) async throws {
    try await withThrowingTaskGroup(of: Void.self) { group in
      for selection in selections {
        group.addTask {
          let events = try await client.stream(
            selection.path, query: selection.options.query + [("watch", "true")], accept: "application/json")
          _ = try await events.next()
        }
      }
      group.addTask { try await Task.sleep(for: limit ?? .seconds(Int.random(in: 600...1200))) }
      defer { group.cancelAll() }
      try await group.next()
    }
  }
}
