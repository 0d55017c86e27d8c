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

  /// Returns nil if clients could not read the result.
  package init?(_ document: JSONValue, apiVersion: String) {
    var paths = JSONObject()
    let shared = document.object(at: "parameters")
    for (path, item) in document.object(at: "paths") where (path + "/").hasPrefix("/apis/\(apiVersion)/") {
      var item = Self.inlining(shared, in: item)
      for (method, operation) in item.object ?? [:] { item[method] = Self.inlining(shared, in: operation) }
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

  /// Replaces references to the document's shared parameters, which the merged document does not have.
  private static func inlining(_ shared: JSONObject, in owner: JSONValue) -> JSONValue {
    var owner = owner
    let prefix = "#/parameters/"
    owner.updateEach("parameters") { parameter in
      let reference = parameter.string(at: "$ref")
      if reference.hasPrefix(prefix), let found = shared[String(reference.dropFirst(prefix.count))] {
        parameter = found
      }
    }
    return owner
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
