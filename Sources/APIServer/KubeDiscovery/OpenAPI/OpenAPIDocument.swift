internal import Catalog
internal import KubeObject
internal import KubeSchema

/// A document of OpenAPI about some versions of groups. Made anew each time: all of them together would take
/// some megabytes, and clients keep what they got.
struct OpenAPIDocument {
  enum Part {
    case version(ServedCatalog.Version)
    /// A path that says what there is, and the type that it says it in.
    case listing(path: String, OperationNames, _ id: String, _ response: String)
  }

  let edition: OpenAPIEdition
  let serverVersion: String
  let parts: [Part]
  /// What aggregated servers add to a v2 document.
  var fragments: [OpenAPIFragment] = []

  /// All that the document depends on.
  var versions: [ServedCatalog.Version] {
    parts.compactMap { if case .version(let version) = $0 { version } else { nil } }
  }

  /// Paths first, for they decide which schemas are needed.
  private func paths(_ schemas: inout OpenAPISchemas, _ body: (String, JSONValue) -> Void) {
    func add(_ path: OpenAPIPath) { body(path.path, path.document(edition)) }
    for part in parts {
      switch part {
      case .listing(let path, let names, let id, let response):
        add(Self.listing(path, names, id, response, &schemas))
      case .version(let version):
        let names = OperationNames(group: version.group, version: version.version)
        let root = (version.group.isEmpty ? "/api/" : "/apis/") + version.apiVersion + "/"
        add(Self.listing(root, names, "APIResources", "APIResourceList", &schemas))
        for resource in version.resources {
          for path in OpenAPIPaths(resource, in: version).all(&schemas) { add(path) }
        }
      }
    }
    for fragment in fragments {
      for (path, item) in fragment.paths { body(path, item) }
    }
  }

  /// Of several definitions with one name, such as ObjectMeta, the local one counts.
  private func definitions(_ schemas: inout OpenAPISchemas, _ body: (String, JSONValue) -> Void) {
    var names: Set<String> = []
    while let (name, schema) = schemas.next() {
      names.insert(name)
      body(name, schema)
    }
    for fragment in fragments {
      for (name, schema) in fragment.definitions where names.insert(name).inserted { body(name, schema) }
    }
  }

  private static func listing(
    _ path: String, _ names: OperationNames, _ id: String, _ response: String,
    _ schemas: inout OpenAPISchemas
  ) -> OpenAPIPath {
    let isVersion = response == "Info"
    let schema =
      isVersion
      ? Schema.shared.type(named: "io.k8s.apimachinery.pkg.version.Info").map { schemas.reference($0) } ?? [:]
      : schemas.reference(meta: response)
    let types = ["application/json", "application/yaml", "application/vnd.kubernetes.protobuf"]
    let operation = OpenAPIOperation(
      id: names("get", id), tag: names.tag, produces: isVersion ? ["application/json"] : types,
      response: schema
    )
    return OpenAPIPath(path: path, operations: [("get", operation)])
  }

  private var info: JSONValue { ["title": "Kubernetes", "version": .string(serverVersion)] }

  private static let security: JSONValue = [["BearerToken": []]]
  private static let securitySchemes: JSONValue = [
    "BearerToken": [
      "type": "apiKey", "name": "authorization", "in": "header", "description": "Bearer Token authentication",
    ]
  ]

  func json() -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(64 * 1024 * parts.count)
    let head: JSONValue =
      edition == .v2 ? ["swagger": "2.0", "info": info] : ["openapi": "3.0.0", "info": info]
    head.write(into: &bytes)
    bytes.removeLast()
    func begin(_ text: String) { bytes += Array(text.utf8) }
    var isFirst = true
    func add(_ name: String, _ value: JSONValue) {
      if !isFirst { bytes.append(UInt8(ascii: ",")) }
      isFirst = false
      JSONValue.string(name).write(into: &bytes)
      bytes.append(UInt8(ascii: ":"))
      value.write(into: &bytes)
    }
    var schemas = OpenAPISchemas(edition)
    begin(",\"paths\":{")
    paths(&schemas, add)
    begin(edition == .v2 ? "},\"definitions\":{" : "},\"components\":{\"schemas\":{")
    isFirst = true
    definitions(&schemas, add)
    begin(edition == .v2 ? "},\"securityDefinitions\":" : "},\"securitySchemes\":")
    Self.securitySchemes.write(into: &bytes)
    begin(edition == .v2 ? ",\"security\":" : "},\"security\":")
    Self.security.write(into: &bytes)
    begin("}")
    return bytes
  }

  /// As the messages that gnostic has for both editions.
  func protobuf() -> [UInt8] {
    var schemas = OpenAPISchemas(edition)
    var bytes: [UInt8] = []
    bytes.reserveCapacity(64 * 1024 * parts.count)
    typealias Writer = GnosticWriter
    let isOld = edition == .v2
    Writer.write(isOld ? "2.0" : "3.0.0", .text, 1, &bytes)
    Writer.write(info, .message(isOld ? .info2 : .info3), 2, &bytes)
    Writer.block(isOld ? 8 : 4, &bytes) { bytes in
      paths(&schemas) { name, path in
        Writer.pair(name, path, .message(isOld ? .path2 : .path3), isOld ? 2 : 1, &bytes)
      }
    }
    func addSchemas(_ number: Int, _ bytes: inout [UInt8]) {
      Writer.block(number, &bytes) { bytes in
        definitions(&schemas) { name, schema in
          Writer.pair(name, schema, isOld ? .message(.schema2) : .schemaOrReference, 1, &bytes)
        }
      }
    }
    if isOld {
      addSchemas(9, &bytes)
      Writer.write(Self.security, .security, 12, &bytes)
      Writer.write(Self.securitySchemes, .pairs(.within(2, .message(.apiKey2))), 13, &bytes)
    } else {
      Writer.block(5, &bytes) { bytes in
        addSchemas(1, &bytes)
        Writer.write(Self.securitySchemes, .pairs(.within(1, .message(.securityScheme3))), 7, &bytes)
      }
      Writer.write(Self.security, .security, 6, &bytes)
    }
    return bytes
  }
}
