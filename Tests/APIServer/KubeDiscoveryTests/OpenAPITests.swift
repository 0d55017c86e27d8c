import Catalog
import CustomResources
import KubeObject
import KubeSchema
import Testing

@testable import KubeDiscovery

@Suite("What a server says of the form of its objects")
struct OpenAPITests {
  private static let served = Served()
  private var served: Served { Self.served }

  /// Of schemas that are referred to and aren't there.
  private func missing(_ document: JSONValue, _ schemas: JSONValue?, _ prefix: String) -> Set<String> {
    var missing: Set<String> = []
    func visit(_ value: JSONValue) {
      if let target = value["$ref"]?.string {
        if !target.hasPrefix(prefix) || schemas?[String(target.dropFirst(prefix.count))] == nil {
          missing.insert(target)
        }
      }
      for (_, member) in value.object ?? [:] { visit(member) }
      for element in value.array ?? [] { visit(element) }
    }
    visit(document)
    return missing
  }

  @Test("every document has all that it refers to")
  func references() throws {
    let served = Served(custom: [.tab()], handler: served.handler)
    for address in try served.index().values {
      let document = try served.document(address)
      let schemas = document.at("components", "schemas")
      #expect(missing(document, schemas, "#/components/schemas/").isEmpty, "\(address)")
    }
    let document = try served.document("/openapi/v2")
    #expect(document["swagger"] == "2.0")
    #expect(missing(document, document["definitions"], "#/definitions/").isEmpty)
  }

  @Test("the last document is compressed once for all its requests")
  func compression() throws {
    let served = Served()
    let responses = try ["version", "version", "api"].map { try served.response("/openapi/v3/" + $0) }

    let bodies = responses.enumerated().map { index, response in
      response?.compressedBody { _ in [UInt8(index)] }
    }

    #expect(bodies == [[0], [0], [2]])
  }

  @Test("who has the address that the index gives may keep what is there; only what changes gets another")
  func hashes() throws {
    let before = try served.index()
    let address = try #require(before["apis/apps/v1"])
    let response = try #require(try served.response(address))
    #expect(response.cacheControl.contains("immutable"))
    #expect(try served.response(address, ifNoneMatch: response.tag)?.code == 304)
    #expect(try served.response("/openapi/v3/apis/apps/v1?hash=OLD")?.cacheControl == "")
    let one = try Served(custom: [.tab()], handler: served.handler).index()
    let other = try Served(custom: [.tab(field: "when")], handler: served.handler).index()
    let custom = "apis/stable.example.com/v1"
    #expect(before[custom] == nil && one[custom] != nil && one[custom] != other[custom])
    #expect(one.filter { $0.key != custom } == before)
    // Replicas agree, for clients go from one to the other.
    #expect(try Served().index() == before)
  }

  @Test("a custom resource's fields can be explained, and its objects checked by the server")
  func custom() throws {
    let served = Served(custom: [.tab()], handler: served.handler)
    let document = try served.document("/openapi/v3/apis/stable.example.com/v1")
    let schema = document.at("components", "schemas", "com.example.stable.v1.CronTab")
    let field = schema?.at("properties", "spec", "properties", "cronSpec")
    #expect(field?["description"] == "When to run.")
    let path = "/apis/stable.example.com/v1/namespaces/{namespace}/crontabs/{name}"
    let patch = document["paths"]?[path]?["patch"]
    #expect(patch?.at("x-kubernetes-group-version-kind", "kind") == "CronTab")
    #expect(patch?["parameters"]?.array?.contains { $0["name"] == "fieldValidation" } == true)
  }

  @Test("fields that know but a few values say which, and all that are named there are")
  func values() throws {
    let schemas = try served.document("/openapi/v3/api/v1").at("components", "schemas")
    let policy = schemas?["io.k8s.api.core.v1.PodSpec"]?.at("properties", "restartPolicy")
    #expect(policy?["enum"] == ["Always", "Never", "OnFailure"])
    for (name, _) in FieldValues.all {
      let parts = name.split(separator: ".")
      let type = Schema.shared.type(named: parts.dropLast().joined(separator: "."))
      let field = type.flatMap { Schema.shared[$0].field(String(parts.last ?? "")) }
      #expect(field?.type == .string, "\(name)")
    }
  }

  /// The fields of a number in a message.
  private func fields(_ number: Int, of message: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
    var found: [ArraySlice<UInt8>] = []
    var rest = message
    func varint() -> Int {
      var value = 0
      var shift = 0
      while let byte = rest.popFirst() {
        value |= Int(byte & 0x7F) << shift
        shift += 7
        if byte < 0x80 { break }
      }
      return value
    }
    while !rest.isEmpty {
      let tag = varint()
      switch tag & 7 {
      case 0: _ = varint()
      case 1: rest = rest.dropFirst(8)
      default:
        let length = varint()
        if tag >> 3 == number { found.append(rest.prefix(length)) }
        rest = rest.dropFirst(length)
      }
    }
    return found
  }

  private func follow(_ steps: [Int], from messages: [ArraySlice<UInt8>]) -> [ArraySlice<UInt8>] {
    steps.reduce(messages) { messages, step in messages.flatMap { fields(step, of: $0) } }
  }

  @Test("old clients find in protobuf whether pods can be patched without keeping it")
  func protobuf() throws {
    let accept = "application/com.github.proto-openapi.spec.v2@v1.0+protobuf"
    let response = try #require(try served.response("/openapi/v2", accept: accept))
    #expect(response.contentType == "application/com.github.proto-openapi.spec.v2.v1.0+protobuf")
    let document = response.body[...]
    let path = try #require(
      follow([8, 2], from: [document]).first {
        fields(1, of: $0).first?.elementsEqual("/api/v1/namespaces/{namespace}/pods/{name}".utf8) == true
      })
    let names = follow([2, 8, 8, 1, 2, 3, 4], from: [path]).map { String(decoding: $0, as: UTF8.self) }
    #expect(names == ["dryRun", "fieldManager", "fieldValidation", "force"])
    let definitions = try served.document("/openapi/v2")["definitions"]?.object
    #expect(follow([9, 1], from: [document]).count == definitions?.count)
  }

  @Test("protobuf of the newer edition has the same schemas")
  func newProtobuf() throws {
    let path = "/openapi/v3/apis/apps/v1"
    let accept = "application/com.github.proto-openapi.spec.v3@v1.0+protobuf"
    let document = try #require(try served.response(path, accept: accept)).body[...]
    let schemas = try served.document(path).at("components", "schemas")?.object
    #expect(follow([5, 1, 1], from: [document]).count == schemas?.count)
  }
}

@Suite("OpenAPI documents beside upstream's", .disabled(if: Facts.areMissing, "no reference data"))
struct OpenAPIFactsTests {
  private let served = Served()

  @Test("types have the same fields, of the same types, merged in the same way")
  func schemas() throws {
    let facts = try Facts.load("types")
    var seen: Set<String> = []
    var different: [String] = []
    for address in try served.index().values {
      for (name, schema) in try served.document(address).at("components", "schemas")?.object ?? [:]
      where seen.insert(name).inserted {
        guard let fact = facts[name] else {
          different.append(name)
          continue
        }
        if normal(schema) != normal(fact) {
          different.append("\(name): \(normal(schema).text) \(normal(fact).text)")
        }
      }
    }
    #expect(different == [])
    // What is left is named by no document: upstream has it for clients' sake.
    #expect(Set(facts.object?.keys ?? []).subtracting(seen) == [])
  }

  /// A schema in the words of the facts.
  private func normal(_ schema: JSONValue) -> JSONValue {
    guard let members = schema.object else { return schema }
    var result: JSONObject = [:]
    for (name, value) in members {
      switch name {
      case "$ref", "ref":
        result["ref"] = .string(String((value.string ?? "").split(separator: "/").last ?? ""))
      case "allOf": result["ref"] = normal(value[0] ?? .null)["ref"]
      case "properties", "fields":
        var fields: JSONObject = [:]
        for (name, field) in value.object ?? [:] { fields[name] = normal(field) }
        if !fields.isEmpty { result["fields"] = .object(fields) }
      case "additionalProperties", "values": result["values"] = normal(value)
      case "items": result["items"] = normal(value)
      case "required":
        result["required"] = .array((value.array ?? []).sorted { ($0.string ?? "") < ($1.string ?? "") })
      // The facts don't have them.
      case "enum", "description": continue
      // What is so without being said.
      case "map-type" where value == "granular" && members["ref"] == nil: continue
      default: result[name.hasPrefix("x-kubernetes-") ? String(name.dropFirst(13)) : name] = value
      }
    }
    return .object(result)
  }

  @Test("every path is there, with the same actions, parameters and answers")
  func paths() throws {
    let paths = try served.document("/openapi/v2")["paths"]
    var different: [String] = []
    for (path, fact) in try Facts.load("paths").object ?? [:] {
      if path.hasPrefix("/logs") || path.hasPrefix("/openid") || path.hasPrefix("/.well-known") { continue }
      let mine = paths?[path]
      let common = names(mine?["parameters"])
      for (method, wanted) in fact.object ?? [:] {
        let operation = mine?[method]
        let action = operation?["x-kubernetes-action"]
        // Of query parameters one is for what this server doesn't do.
        let query = Set((wanted["query"]?.array ?? []).compactMap(\.string)).subtracting(["shardSelector"])
        let codes = Set((wanted["statuses"]?.array ?? []).compactMap(\.string))
        if operation == nil || action ?? .null != wanted["action"] ?? .null
          || names(operation?["parameters"]).union(common) != query
          || Set(operation?["responses"]?.object?.keys ?? []) != codes
        {
          different.append("\(method) \(path)")
        }
      }
      let methods = (mine?.object?.keys ?? []).filter { $0 != "parameters" }
      if Set(methods) != Set(fact.object?.keys ?? []) { different.append(path) }
    }
    #expect(different == [])
  }

  private func names(_ parameters: JSONValue?) -> Set<String> {
    Set((parameters?.array ?? []).filter { $0["in"] == "query" }.compactMap { $0["name"]?.string })
  }
}
