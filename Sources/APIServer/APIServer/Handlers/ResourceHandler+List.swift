internal import Catalog
internal import ConversionWebhooks
internal import CustomResources
internal import FlowControl
internal import HTTP
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import WatchCache

extension ResourceHandler {
  /// Answers with more stored bytes than this are written piece by piece.
  private static let maxWhole = 256 << 10

  /// Objects of a resource, whole or in pages, all as they were at one revision.
  func list(_ call: APICall) async throws(APIStatus) -> WebResponse {
    let options = try ListOptions(call.query)
    let format = try call.format(offer(.many))
    let writer = try writer(format, call.query)
    let scope = scope(call.info)
    let request = try listRequest(scope, options)
    let page: ListPage
    do throws(CacheFailure) {
      page = try await cache.list(request)
    } catch .expired where !options.token.isEmpty {
      return try Self.expired(try ContinueToken(options.token), call)
    } catch {
      throw error.status
    }
    try await RequestWork.offload(ifLarge: page.items.reduce(0) { $0 + $1.valueCount })
    var metadata = Self.listMetadata(page, scope)
    guard let view = convertedView(options, writer), view.isNeeded(for: page.items) else {
      return try respond(page.items, writer, metadata, call)
    }
    if view.isFiltered { metadata.remaining = nil }
    var list = ListWriter(writer, metadata)
    var body: [UInt8] = []
    var unreadable: [String] = []
    try await view.forEach(page.items) { (item) throws(APIStatus) in
      if let object = item.object {
        body += try list.add(object)
      } else {
        list.append(item.cached, to: &body, unreadable: &unreadable)
      }
    }
    return Responses.body(
      200, contentType: format.contentType(stream: false), try list.whole(body), warnings: unreadable)
  }

  /// Returns how a list or a watch sees objects that a webhook converts; nil if it never calls one.
  func convertedView(_ options: ListOptions, _ writer: ObjectWriter) -> ConvertedView? {
    guard let converted, let custom = served.custom else { return nil }
    let fields = options.fields
    guard fields.requirements.contains(where: Self.needsConversion) else {
      return writer.callsWebhook ? ConvertedView(converted, filter: nil) : nil
    }
    return ConvertedView(converted) { object in fields.matches { custom.selectable($0, of: object) } }
  }

  /// Returns those of a page's items that a selector on converted fields selects.
  func selected(_ items: [CachedObject], _ options: ListOptions, _ writer: ObjectWriter)
    async throws(APIStatus)
    -> [CachedObject]
  {
    guard let view = convertedView(options, writer), view.isFiltered else { return items }
    var selected: [CachedObject] = []
    try await view.forEach(items) { selected.append($0.cached) }
    return selected
  }

  private static func needsConversion(_ requirement: FieldSelector.Requirement) -> Bool {
    !requirement.path.hasPrefix("metadata.")
  }

  /// Which page of which state is asked for.
  func listRequest(_ scope: ObjectScope, _ options: ListOptions) throws(APIStatus) -> ListRequest {
    var request = ListRequest(scope: try cacheScope(scope, options), version: .any, limit: options.limit)
    if options.token.isEmpty {
      request.version = try Self.version(options)
      if case .any = request.version { request.limit = 0 }
    } else {
      let token = try ContinueToken(options.token)
      guard options.resourceVersion.isEmpty || options.resourceVersion == "0" else {
        throw .badRequest("specifying resource version is not allowed when using continue")
      }
      // kube-apiserver's may begin with the slash that ends the prefix.
      var start: [UInt8] = Array(token.start.utf8)
      if start.first == UInt8(ascii: "/") { start.removeFirst() }
      let position = Array(scope.keyPrefix.utf8) + start
      // One key stays one key: the right to list may be for that name alone.
      if !request.scope.isSingleKey {
        request.continueKey = position
      } else if request.scope.prefix.lexicographicallyPrecedes(position) {
        request.scope.matches = { _ in false }
      }
      request.version = token.revision < 0 ? .consistent : .exact(token.revision)
    }
    return request
  }

  static func listMetadata(_ page: ListPage, _ scope: ObjectScope) -> ListMetadata {
    let token = page.continueKey.map { key in
      ContinueToken(
        revision: page.revision,
        start: String(decoding: key.dropFirst(scope.keyPrefix.utf8.count), as: UTF8.self)
      ).text
    }
    return ListMetadata(revision: page.revision, token: token ?? "", remaining: page.remaining)
  }

  /// What an unqualified list and each form of a version mean; a first page of a given version is of exactly
  /// that.
  private static func version(_ options: ListOptions) throws(APIStatus) -> VersionMatch {
    let match = try VersionText.match(options.resourceVersion, options.match)
    if case .notOlderThan(let revision) = match, options.match == nil, options.limit > 0 {
      return .exact(revision)
    }
    return match
  }

  /// The rest of a list whose revision is gone can still be had, if the client takes it as it is now.
  private static func expired(_ token: ContinueToken, _ call: APICall) throws(APIStatus) -> WebResponse {
    let error = APIStatus.expired(
      "The provided continue parameter is too old to display a consistent list result. You can start a new list "
        + "without the continue parameter, or use the continue token in this response to retrieve the remainder of "
        + "the results. Continuing with the provided token results in an inconsistent list - objects that were "
        + "created, modified, or deleted between the time the first chunk was returned and now may show up in the "
        + "list.")
    var status = error.json
    status.set("metadata", "continue", to: .string(ContinueToken(revision: -1, start: token.start).text))
    let format = try call.format(Offer(.objectAlone))
    return Responses.body(
      error.code, contentType: format.contentType(stream: false), try ResponseEncoding.encode(status, format))
  }

  private func respond(
    _ items: [CachedObject], _ writer: ObjectWriter, _ metadata: ListMetadata, _ call: APICall
  ) throws(APIStatus) -> WebResponse {
    let contentType = writer.format.contentType(stream: false)
    let size = items.reduce(0) { $0 + $1.valueCount }
    var list = ListWriter(writer, metadata)
    // Only a `BulkRequest`, which has no placement, runs its stream on the workers. Other lists have few objects.
    if size <= Self.maxWhole || !list.isWrittenInParts || RequestWork.placement != nil {
      var body: [UInt8] = []
      var unreadable: [String] = []
      for item in items { list.append(item, to: &body, unreadable: &unreadable) }
      return Responses.body(200, contentType: contentType, try list.whole(body), warnings: unreadable)
    }
    let takesGzip = call.takesGzip
    var headers = Responses.headers(contentType)
    if takesGzip { headers.declareGzip() }
    return .stream(status: 200, headers: headers) { [list] writerOfBytes in
      let gzip = takesGzip ? GzipWriter(writerOfBytes) : nil
      let out: any WebWriter = gzip ?? writerOfBytes
      var length = 0
      if writer.format.encoding == .protobuf {
        // Its length comes first, so it is read twice rather than held (as in KEP-5116).
        length = await list.length(of: items)
      }
      let (head, end) = try list.frame(around: length)
      try await out.write(head)
      // Compressing a piece is one step.
      try await list.write(
        items, pieceBytes: takesGzip ? ListWriter.stepBytes : BulkRequest.pieceBytes, to: out.write)
      try await out.write(end)
      try await gzip?.finish()
    }
  }

  /// Which objects a list or a watch is about.
  func cacheScope(_ scope: ObjectScope, _ options: ListOptions) throws(APIStatus) -> CacheScope {
    var selector = try selectable.translated(options.fields)
    if converted != nil {
      selector = FieldSelector(requirements: selector.requirements.filter { !Self.needsConversion($0) })
    }
    var result = CacheScope(prefix: Array(scope.keyPrefix.utf8))
    if let name = selector.required("metadata.name"), !name.utf8.contains(UInt8(ascii: "/")),
      !served.isNamespaced || !scope.namespace.isEmpty
    {
      result = CacheScope(prefix: Array(scope.key(of: name).utf8), isSingleKey: true)
    }
    if served.custom == nil, served.kind.kind == "Pod" { NodeFilter.move(from: &selector, to: &result) }
    if !result.isSingleKey, let name = selector.required("metadata.name") {
      // A controller watches one name in all namespaces, which would decode every ConfigMap that is written.
      let (ending, others) = (Array("/\(name)".utf8), result.preselects)
      result.preselects = { $0.key.suffix(ending.count).elementsEqual(ending) && others?($0) != false }
    }
    let (labels, fields) = (options.labels, selector)
    guard !labels.isEverything || !fields.isEverything else { return result }
    result.matches = { attributes in
      labels.matches { attributes.labels[$0] }
        && fields.matches { path in
          switch path {
          case "metadata.name": attributes.name
          case "metadata.namespace": attributes.namespace
          default: attributes.fields[path]
          }
        }
    }
    return result
  }
}

extension ListWriter {
  /// After so many bytes other tasks have their turn.
  fileprivate static let stepBytes = 64 << 10

  fileprivate func length(of items: [CachedObject]) async -> Int {
    var (total, stepEnd) = (0, Self.stepBytes)
    for item in items {
      total += length(of: item)
      guard total >= stepEnd else { continue }
      stepEnd = total + Self.stepBytes
      await Task.yield()
    }
    return total
  }

  /// Writes the items in pieces of `pieceBytes` and a little more.
  fileprivate func write(
    _ items: [CachedObject], pieceBytes: Int, to out: ([UInt8]) async throws -> Void
  ) async throws {
    var list = self
    var piece: [UInt8] = []
    piece.reserveCapacity(pieceBytes + Self.stepBytes)
    var stepEnd = Self.stepBytes
    var unreadable: [String] = []
    for item in items {
      list.append(item, to: &piece, unreadable: &unreadable)
      guard piece.count >= min(stepEnd, pieceBytes) else { continue }
      if piece.count >= pieceBytes {
        try await out(piece)
        piece.removeAll(keepingCapacity: true)
      }
      stepEnd = piece.count + Self.stepBytes
      await Task.yield()
    }
    try await out(piece)
  }
}
