package import CustomResources
package import KubeSchema

/// A resource in one version, as clients name it. What differs between built-in and custom ones is its shape;
/// all else takes the same way.
///
/// A class, as all that is large and that each request is handed: a copy would count a reference for each
/// text in it, and take room in the frame of each asynchronous call.
package final class ServedResource: Sendable {
  package enum Shape: Sendable {
    /// Its type by the tables. Stored as protobuf.
    case builtIn(TypeID)
    /// As its definition says. Stored as JSON.
    case custom(CustomVersion)
  }

  package struct Subresource: Sendable {
    package var name: String
    /// What is sent and answered.
    package var kind: GroupVersionKind
    package var verbs: [String]

    package init(name: String, kind: GroupVersionKind, verbs: [String]) {
      self.name = name
      self.kind = kind
      self.verbs = verbs
    }
  }

  package let name: GroupVersionResource
  package let kind: GroupVersionKind
  package let listKind: String
  package let singular: String
  package let shortNames: [String]
  package let categories: [String]
  package let isNamespaced: Bool
  package let verbs: [String]
  package let subresources: [Subresource]
  /// The part of the store's keys that stands before namespace and name, without a slash at its end. Empty
  /// for what is not stored.
  package let storagePrefix: String
  package let storedAs: GroupVersionKind
  package let shape: Shape
  /// Set for a custom resource whose CRD has a conversion webhook.
  package let converter: (any VersionConverter)?

  package var groupResource: GroupResource { name.groupResource }

  /// Whether objects of it are kept: reviews and the like are answered and forgotten.
  package var isStored: Bool { !storagePrefix.isEmpty }

  /// Nil for a built-in one.
  package var custom: CustomVersion? { if case .custom(let version) = shape { version } else { nil } }

  package func subresource(_ name: String) -> Subresource? { subresources.first { $0.name == name } }

  /// The same resource at another place in the store.
  package func stored(under prefix: String) -> ServedResource {
    ServedResource(
      name: name, kind: kind, listKind: listKind, singular: singular, shortNames: shortNames,
      categories: categories, isNamespaced: isNamespaced, verbs: verbs, subresources: subresources,
      storagePrefix: prefix, storedAs: storedAs, shape: shape, converter: converter)
  }

  package init(_ info: ResourceInfo) {
    name = GroupVersionResource(group: info.group, version: info.version, resource: info.resource)
    kind = GroupVersionKind(group: info.group, version: info.version, kind: info.kind)
    listKind = info.kind + "List"
    singular = info.singular
    shortNames = info.shortNames
    categories = info.categories
    isNamespaced = info.namespaced
    verbs = info.verbs
    let group = (info.group, info.version)
    subresources = info.subresources.map { subresource in
      let other = !subresource.group.isEmpty || !subresource.version.isEmpty
      return Subresource(
        name: subresource.name,
        kind: GroupVersionKind(
          group: other ? subresource.group : group.0, version: other ? subresource.version : group.1,
          kind: subresource.kind),
        verbs: subresource.verbs)
    }
    storagePrefix = info.storagePrefix
    storedAs = info.storedAs
    shape = .builtIn(info.type)
    converter = nil
  }

  package init(
    name: GroupVersionResource, kind: GroupVersionKind, listKind: String, singular: String,
    shortNames: [String],
    categories: [String], isNamespaced: Bool, verbs: [String], subresources: [Subresource],
    storagePrefix: String,
    storedAs: GroupVersionKind, shape: Shape, converter: (any VersionConverter)? = nil
  ) {
    self.name = name
    self.kind = kind
    self.listKind = listKind
    self.singular = singular
    self.shortNames = shortNames
    self.categories = categories
    self.isNamespaced = isNamespaced
    self.verbs = verbs
    self.subresources = subresources
    self.storagePrefix = storagePrefix
    self.storedAs = storedAs
    self.shape = shape
    self.converter = converter
  }
}
