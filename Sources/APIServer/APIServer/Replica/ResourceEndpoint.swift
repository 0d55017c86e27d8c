package import KubeDiscovery
package import KubeObject
package import WatchCache

/// A resource in one version, with all that answers its requests: the verbs and the objects that this replica
/// has seen. Made once for each state of the catalog.
package final class ResourceEndpoint: Sendable {
  package let served: ServedResource
  package let registry: Registry
  package let cache: any ResourceCache
  package let selectable: SelectableFields

  package init(
    served: ServedResource, registry: Registry, cache: any ResourceCache, selectable: SelectableFields
  ) {
    self.served = served
    self.registry = registry
    self.cache = cache
    self.selectable = selectable
  }

  package var isBuiltIn: Bool { if case .builtIn = served.shape { true } else { false } }

  package func offer(_ shapes: Offer.Shapes, isWatch: Bool = false) -> Offer {
    Offer(shapes, hasProtobuf: isBuiltIn, isWatch: isWatch)
  }

  package func scope(_ info: RequestInfo, subresource: String = "") -> ObjectScope {
    ObjectScope(
      served, subresource: subresource, namespace: served.isNamespaced ? info.namespace : "", name: info.name)
  }

  package func writer(_ form: AnswerForm, _ query: QueryItems) throws(APIStatus) -> ObjectWriter {
    var included = ObjectWriter.IncludedObject.metadata
    if case .table = form.shape, let text = query["includeObject"], !text.isEmpty {
      guard let asked = ObjectWriter.IncludedObject(rawValue: text) else {
        throw .badRequest("unrecognized includeObject value: \"\(text)\"")
      }
      included = asked
    }
    return ObjectWriter(
      served: served, codec: registry.codec, form: form, included: included, now: registry.environment.now())
  }
}

extension KeptObject {
  package init(_ object: CachedObject) { self.init(bytes: object.value, revision: object.modRevision) }
}
