package import KubeObject

/// The part of an aggregated server's OpenAPI v2 document that describes one group version: its paths, and the
/// definitions that they need.
///
/// Invariant: every reference resolves within the fragment. kubectl rejects the merged document as a whole
/// for one dangling reference or unknown type.
package final class OpenAPIFragment: Sendable, Equatable {
  /// The writer of the protobuf form recurses once for each level.
  package static let limits = JSONLimits(maxBytes: 32 << 20, maxDepth: 64)

  let paths: JSONObject
  let definitions: JSONObject

  /// Returns nil if clients could not read the result, or if inlining the parameters would exceed `limits`.
  package init?(_ document: JSONValue, apiVersion: String) {
    var paths = JSONObject()
    var shared = SharedParameters(document.object(at: "parameters"))
    for (path, item) in document.object(at: "paths") where (path + "/").hasPrefix("/apis/\(apiVersion)/") {
      var item = shared.inlined(in: item)
      for (method, operation) in item.object ?? [:] { item[method] = shared.inlined(in: operation) }
      paths[path] = item
    }
    let known = document.object(at: "definitions")
    let prefix = OpenAPIEdition.v2.references
    var definitions = JSONObject()
    var pending: [String] = []
    Self.collectReferences(in: .object(paths), into: &pending)
    while let reference = pending.popLast() {
      let name = String(reference.dropFirst(prefix.count))
      guard reference.hasPrefix(prefix), let schema = known[name] else { return nil }
      guard definitions[name] == nil else { continue }
      guard Self.isReadable(schema) else { return nil }
      definitions[name] = schema
      Self.collectReferences(in: schema, into: &pending)
    }
    self.paths = paths
    self.definitions = definitions
  }

  package static func == (one: OpenAPIFragment, other: OpenAPIFragment) -> Bool {
    one === other || (one.paths == other.paths && one.definitions == other.definitions)
  }

  private static func collectReferences(in value: JSONValue, into references: inout [String]) {
    if let reference = value["$ref"]?.string { references.append(reference) }
    for item in value.array ?? [] { collectReferences(in: item, into: &references) }
    for (_, member) in value.object ?? [:] { collectReferences(in: member, into: &references) }
  }

  private static func isReadable(_ schema: JSONValue) -> Bool {
    guard schema.object != nil else { return false }
    let types: [JSONValue] = ["object", "array", "string", "number", "integer", "boolean"]
    if let type = schema["type"] {
      guard types.contains(type), type != "array" || schema["items"] != nil else { return false }
    }
    var parts = schema.object(at: "properties").map(\.value)
    if let items = schema["items"] { parts.append(items) }
    if let values = schema["additionalProperties"], values.bool == nil { parts.append(values) }
    return parts.allSatisfy(isReadable)
  }
}

/// A document's shared parameters, which the merged document does not have.
private struct SharedParameters {
  private var parameters: [String: (value: JSONValue, size: Int)] = [:]
  private var remainingBytes = OpenAPIFragment.limits.maxBytes

  init(_ shared: JSONObject) {
    for (name, value) in shared { parameters["#/parameters/" + name] = (value, value.encoded().count) }
  }

  /// References beyond the limit stay, and so invalidate the fragment: a small document must not become a huge one.
  mutating func inlined(in owner: JSONValue) -> JSONValue {
    var owner = owner
    owner.updateEach("parameters") { parameter in
      guard let found = parameters[parameter.string(at: "$ref")], found.size <= remainingBytes else { return }
      remainingBytes -= found.size
      parameter = found.value
    }
    return owner
  }
}
