package import KubeObject
package import KubeSchema

/// Which object, or which objects, a request is about.
package struct ObjectScope: Sendable {
  package var served: ServedResource
  /// Empty for the resource itself.
  package var subresource: String
  /// Empty for what has none, and for all of them.
  package var namespace: String
  /// Empty for collections, and for a creation that leaves the name to the object.
  package var name: String

  package init(_ served: ServedResource, subresource: String = "", namespace: String = "", name: String = "")
  {
    self.served = served
    self.subresource = subresource
    self.namespace = namespace
    self.name = name
  }

  package var resource: GroupResource { served.groupResource }

  /// Where the store has it. A name is a path segment: the rules of names keep slashes out.
  package var key: String { key(of: name) }

  package func key(of name: String) -> String {
    var key = ""
    key.reserveCapacity(served.storagePrefix.utf8.count + namespace.utf8.count + name.utf8.count + 2)
    key += served.storagePrefix
    key += "/"
    if served.isNamespaced { key += namespace + "/" }
    key += name
    return key
  }

  /// What all keys of the scope begin with.
  package var keyPrefix: String {
    served.isNamespaced && !namespace.isEmpty
      ? "\(served.storagePrefix)/\(namespace)/" : "\(served.storagePrefix)/"
  }

  package func notFound() -> APIStatus { .notFound(resource, name) }

  package func conflict(_ why: String) -> APIStatus { .conflict(resource, name, why) }

  package static let isStale =
    "the object has been modified; please apply your changes to the latest version and try again"
}

extension ObjectScope {
  /// Of the object that the store has at this key.
  @_specialize(where Key == [UInt8])
  package init<Key: Collection<UInt8>>(_ served: ServedResource, key: Key) {
    let parts = key.dropFirst(served.storagePrefix.utf8.count + 1).split(
      separator: UInt8(ascii: "/"), maxSplits: served.isNamespaced ? 1 : 0
    )
    .map { String(decoding: $0, as: UTF8.self) }
    self.init(
      served, namespace: served.isNamespaced ? parts.dropLast().first ?? "" : "", name: parts.last ?? "")
  }
}
