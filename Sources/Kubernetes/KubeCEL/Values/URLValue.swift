internal import CEL
internal import KubeObject
internal import StringFormats

/// The value of `url(text)`.
struct URLValue: LibraryValue {
  static let type = CELType.object(ObjectType("kubernetes.URL"))

  let url: RequestURL
  let byteCount: Int

  func equals(_ other: CELValue) throws(EvaluationError) -> Bool { try url == peer(other).url }

  static let functions: [Function] = [
    .global("url", [.string], type, cost: RuntimeCost.traversal) { call throws(EvaluationError) in
      let text = try call.string(0)
      do throws(FormatError) {
        return .opaque(URLValue(url: try RequestURL(text), byteCount: text.utf8.count))
      } catch {
        throw .failed("URL parse error during conversion from string: " + error.message)
      }
    },
    .global("isURL", [.string], .bool) { call throws(EvaluationError) in
      .bool(TextFormat.uri.accepts(try call.string(0)))
    },
    property("getScheme", .string) { .string($0.url.scheme) },
    property("getHost", .string) { .string($0.url.host) },
    property("getHostname", .string) { .string($0.url.hostname) },
    property("getPort", .string) { .string($0.url.port) },
    property("getEscapedPath", .string) { .string($0.url.escapedPath) },
    .member("getQuery", [type], .map(.string, .list(.string)), query),
  ]

  private static func query(_ call: Arguments) throws(EvaluationError) -> CELValue {
    let url = try call.opaque(0, as: Self.self).url
    try call.addWork(url.queryLength)
    let groups = Dictionary(grouping: url.query) { ExactText($0.name) }.sorted { $0.key < $1.key }
    let entries: [CELMap.Entry] = groups.map { (.string($0.key.text), .strings($0.value.map(\.value))) }
    return .map(CELMap(entries))
  }
}
