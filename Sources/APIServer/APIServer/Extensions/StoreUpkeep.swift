internal import EtcdClient
internal import KubeStorage
internal import Logging

/// The background work for one store: its check in `/readyz`, the probes of its members, and compaction.
struct StoreUpkeep: ServerExtension {
  private let store: ConnectedStore
  private let context: ServerContext
  private let isReachable: ReadyFlag?

  init(_ store: ConnectedStore, _ context: ServerContext) {
    self.store = store
    self.context = context
    isReachable = store.readinessCheck.map { ReadyFlag(context.health, $0) }
  }

  func run() async {
    let interval = context.options.compactionInterval
    await withTaskGroup { group in
      if let isReachable { group.addTask { await probe(for: isReachable) } }
      group.addTask { await store.client.monitorAvailability { reportStall(of: $0) } }
      if interval > .zero { group.addTask { await store.client.compact(every: interval) } }
      for prefix in store.prefixes { await warnOfHiddenObjects(below: prefix + "/") }
    }
  }

  private func reportStall(of member: Int) {
    context.logger.notice(
      "a member does not respond to reads, has no leader or lags; using the others",
      metadata: ["endpoint": "\(store.endpoints[member])"])
  }

  private func probe(for flag: ReadyFlag) async {
    while !Task.isCancelled {
      do throws(StoreFailure) {
        _ = try await store.client.currentRevision()
        flag.set()
      } catch {
        flag.clear("\(error)")
      }
      try? await Task.sleep(for: .seconds(2))
    }
  }

  /// An override moves no data, so the objects in the main store disappear from the API.
  private func warnOfHiddenObjects(below prefix: String) async {
    repeat {
      guard
        let page = try? await context.store.page(prefix: Array(prefix.utf8), from: nil, limit: 1, revision: 0)
      else { continue }
      guard !page.objects.isEmpty else { return }
      return context.logger.warning(
        "--etcd-servers-overrides hides objects of the main store; copy them to the other store, or delete them",
        metadata: ["prefix": "\(prefix)", "objects": "\(page.remaining + 1)"])
    } while (try? await Task.sleep(for: .seconds(2))) != nil
  }
}
