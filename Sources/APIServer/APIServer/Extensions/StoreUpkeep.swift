internal import EtcdClient
internal import KubeStorage
internal import Logging

/// The background work for one store: its check in `/readyz`, the probes of its members, and compaction.
struct StoreUpkeep: ServerExtension {
  private let store: ConnectedStore
  private let context: ServerContext

  init(_ store: ConnectedStore, _ context: ServerContext) {
    self.store = store
    self.context = context
    guard let name = store.readinessCheck else { return }
    context.health.add(HealthChecks.Check(name, .readiness) { store.client.health.problem })
  }

  func run() async {
    let interval = context.options.compactionInterval
    await withTaskGroup { group in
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
