package import KubeObject
package import KubeSchema

/// Typed access to an object of the API or to a part of one, with the semantics of its Go struct: an absent field
/// reads as the zero value, or as nil where Go has a pointer. Fields that the view doesn't know survive a change.
package protocol View: ZeroableFieldValue, CustomStringConvertible {
  static var type: TypeID { get }
  var storage: ViewStorage { get set }
  init(storage: ViewStorage)
  var json: JSONValue { get }
}

extension View {
  package init() { self.init(storage: ViewStorage(.object(JSONObject()))) }
  package init(_ json: JSONValue) { self.init(storage: ViewStorage(json)) }
  package init(_ packed: PackedObject) { self.init(storage: ViewStorage(packed)) }

  package init?(field: ViewStorage) {
    guard field.isObject else { return nil }
    self.init(storage: field)
  }

  package static var zeroField: Self { Self() }
  package var fieldJSON: JSONValue { storage.json }
  package var json: JSONValue { storage.json }
  package var packed: PackedObject { storage.packed }
  package var description: String { storage.json.text }

  /// Whether both are packed and have the same bytes. It is much cheaper than `==`, but may miss equal values.
  package func isIdentical(to other: Self) -> Bool { storage.isIdentical(to: other.storage) }

  /// Returns an empty view, as changed by the body.
  package static func with(_ body: (inout Self) throws -> Void) rethrows -> Self { try Self().with(body) }

  /// Returns a copy, as changed by the body.
  package func with(_ body: (inout Self) throws -> Void) rethrows -> Self {
    var copy = self
    try body(&copy)
    return copy
  }

  package static func == (one: Self, other: Self) -> Bool {
    one.storage.isIdentical(to: other.storage)
      || SemanticEquality.holds(one.storage.json, other.storage.json, of: type)
  }
}

/// A view with object metadata.
package protocol ObjectView: View {
  var metadata: ObjectMeta { get set }
}

extension ObjectView {
  package var name: String { metadata.name }
  package var namespace: String { metadata.namespace }
  package var uid: String { metadata.uid }
  package var resourceVersion: String { metadata.resourceVersion }
  package var labels: FieldMap<String> { metadata.labels }
  package var annotations: FieldMap<String> { metadata.annotations }
  package var isDeleting: Bool { metadata.deletionTimestamp != nil }

  package var key: ObjectKey {
    let metadata = metadata
    return ObjectKey(namespace: metadata.namespace, name: metadata.name)
  }

  /// The owner that manages this object.
  package var controller: OwnerReference? { metadata.ownerReferences.first { $0.controller == true } }
}

/// A view of one kind, which may be served only as a subresource, as Scale is.
package protocol KindView: ObjectView {
  static var groupVersionKind: GroupVersionKind { get }
}

extension KindView {
  /// The object as a request's body, with its kind and API version.
  package var json: JSONValue {
    var json = storage.json
    json.setDefaultIfEmpty("kind", Self.groupVersionKind.kind)
    json.setDefaultIfEmpty("apiVersion", Self.groupVersionKind.apiVersion)
    return json
  }
}

/// A view of a kind that is a resource.
package protocol ResourceView: KindView {
  static var resource: GroupVersionResource { get }
}
