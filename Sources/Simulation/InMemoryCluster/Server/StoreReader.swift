internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// Gives admission the objects that it decides by.
struct StoreReader: ObjectReader {
  let store: MemoryStore

  func object(_ resource: GroupResource, namespace: String, name: String, isNewest: Bool) -> JSONValue? {
    guard let served = BuiltInResources.resource(resource) else { return nil }
    return store.object(ObjectScope(served, namespace: namespace, name: name))?.json
  }

  func objects(_ resource: GroupResource, namespace: String) -> [JSONValue] {
    guard let served = BuiltInResources.resource(resource) else { return [] }
    return store.objects(in: ObjectScope(served, namespace: namespace)).map(\.json)
  }
}
