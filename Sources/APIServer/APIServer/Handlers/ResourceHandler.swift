internal import Catalog
internal import ConversionWebhooks
internal import HTTP
internal import KubeObject
internal import Registry
internal import WatchCache

/// A resource in one version, with what handles its requests: the registry and this server's watch cache. It is
/// made once for each state of the catalog.
final class ResourceHandler: Sendable {
  let served: ServedResource
  let registry: Registry
  let cache: any ResourceCache
  let formats: SharedFormats
  let selectable: SelectableFields
  let series: RequestSeries
  /// Set for a custom resource with a conversion webhook.
  let converted: ConvertedObjects?

  init(
    served: ServedResource, registry: Registry, cache: any ResourceCache, formats: SharedFormats,
    selectable: SelectableFields, series: RequestSeries
  ) {
    self.served = served
    self.registry = registry
    self.cache = cache
    self.formats = formats
    self.selectable = selectable
    self.series = series
    converted = ConvertedObjects(served, registry.codec)
  }

  var isBuiltIn: Bool { if case .builtIn = served.shape { true } else { false } }

  func offer(_ shapes: Offer.Shapes, isWatch: Bool = false) -> Offer {
    Offer(shapes, hasProtobuf: isBuiltIn, isWatch: isWatch)
  }

  func scope(_ info: RequestInfo, subresource: String = "") -> ObjectScope {
    ObjectScope(
      served, subresource: subresource, namespace: served.isNamespaced ? info.namespace : "", name: info.name)
  }

  func writer(_ format: ResponseFormat, _ query: QueryItems) throws(APIStatus) -> ObjectWriter {
    var included = ObjectWriter.IncludedObject.metadata
    if case .table = format.shape, let text = query["includeObject"], !text.isEmpty {
      guard let asked = ObjectWriter.IncludedObject(rawValue: text) else {
        throw .badRequest("unrecognized includeObject value: \"\(text)\"")
      }
      included = asked
    }
    return ObjectWriter(
      served: served, codec: registry.codec, formats: formats, format: format, included: included,
      now: registry.environment.now())
  }

  func writeCall(
    _ call: APICall, _ options: WriteOptions, _ subresource: String = "", mayCreate: PermissionCheck? = nil
  ) -> WriteCall {
    var options = options
    options.fence = call.fence
    return WriteCall(
      scope(call.info, subresource: subresource), options: options, user: call.user,
      manager: options.manager(userAgent: call.userAgent), mayCreate: mayCreate)
  }

  nonisolated(nonsending) func respond(
    _ written: WrittenObject, _ code: Int, _ format: ResponseFormat, _ call: APICall, _ warnings: [String]
  ) async throws(APIStatus) -> WebResponse {
    let writer = try writer(format, call.query)
    let body =
      switch written.content {
      case .stored(let stored): try await writer.convertedBody(stored, key: "")
      case .notStored(let object): try writer.body(try registry.versioned(object, as: served.kind))
      }
    return Responses.body(
      code, contentType: format.contentType(stream: false), body, warnings: warnings + written.warnings)
  }
}
