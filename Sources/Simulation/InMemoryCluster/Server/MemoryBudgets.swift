internal import Catalog
internal import KubeObject
internal import Registry

/// The disruption budgets that an eviction consults.
struct MemoryBudgets: DisruptionBudgets {
  let store: MemoryStore
  let served: ServedResource
  let writer: Registry

  func all(in namespace: String) -> [JSONValue] {
    store.objects(in: ObjectScope(served, namespace: namespace)).map(\.json)
  }

  func registry() -> Registry { writer }
}
