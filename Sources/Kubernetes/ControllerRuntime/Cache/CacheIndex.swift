internal import KubeSchema
package import KubeTypes

/// Finds the cached objects of one resource by values that are computed from each object.
package struct CacheIndex<Object: ResourceView>: Sendable {
  let definition: IndexDefinition

  /// Indexes of one resource that have the same name are shared, so they must compute the same values.
  package init(_ name: String, _ values: @escaping @Sendable (Object) -> [String]) {
    definition = IndexDefinition(resource: Object.resource, name: name, values: { values(Object($0)) })
  }
}

struct IndexDefinition: Sendable {
  var resource: GroupVersionResource
  var name: String
  var values: @Sendable (PackedObject) -> [String]
  /// Whether two versions of an object surely have the same values, where that is cheaper to tell.
  var isUnchanged: (@Sendable (PackedObject, PackedObject) -> Bool)?
}
