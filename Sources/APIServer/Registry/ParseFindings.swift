package import KubeObject
package import KubeSchema

/// What strict decoding finds in the text of a body, which its parsed value no longer shows.
package struct ParseFindings: Sendable {
  /// Such as `duplicate field "spec.replicas"`, in the order of the text.
  private(set) var fields: [String] = []
  private(set) var yamlKeys: [String] = []
  /// Kubernetes converts YAML and patched objects to JSON with sorted keys before it looks for unknown fields.
  var sortsUnknownFields = false

  private static let maxFields = 100

  package init() {}

  package init(duplicates paths: [String]) { fields = paths.map { "duplicate field \"\($0)\"" } }

  package init(_ document: YAML.Document) {
    yamlKeys = document.duplicateKeys
    sortsUnknownFields = true
  }

  /// For the operations of a JSON patch.
  package init(jsonPatch operations: JSONNode) {
    for (index, operation) in operations.elements.enumerated() {
      var seen: Set<String> = []
      for (name, _) in operation.members {
        let isKnown = ["op", "path", "from", "value"].contains(name)
        guard !isKnown || !seen.insert(name).inserted else { continue }
        add("json patch \(isKnown ? "duplicate" : "unknown")", "[\(index)].\(shortened(name))")
      }
    }
  }

  /// The duplicate YAML keys as one error, or nil if there are none.
  var yamlError: String? {
    yamlKeys.isEmpty ? nil : (["yaml: unmarshal errors:"] + yamlKeys).joined(separator: "\n  ")
  }

  private mutating func add(_ problem: String, _ path: String) {
    if fields.count < Self.maxFields { fields.append("\(problem) field \"\(path)\"") }
  }
}

extension ParseFindings {
  /// Reads JSON that has duplicate fields as Go reads it into a built-in type. Unknown and duplicate fields are
  /// found in one pass, and an object that is repeated adds to the first.
  package static func decode(_ node: JSONNode, as type: TypeID) -> (JSONValue, ParseFindings) {
    var findings = ParseFindings()
    let value = findings.decode(node, .object(type), over: nil, at: "")
    return (value, findings)
  }

  private mutating func decode(
    _ node: JSONNode, _ type: ValueType, over earlier: consuming JSONValue?, at path: String
  ) -> JSONValue {
    switch (type, node.kind) {
    case (.array(let element), .array), (.wrappedArray(let element), .array):
      return .array(node.elements.enumerated().map { decode($1, element, over: nil, at: "\(path)[\($0)]") })
    case (.object, .object), (.map, .object):
      var object = (consume earlier)?.object ?? JSONObject()
      var seen: Set<ExactText> = []
      for (name, member) in node.members {
        let path = shortened(path.isEmpty ? name : "\(path).\(name)")
        guard let inner = Self.type(of: name, in: type) else {
          add("unknown", path)
          continue
        }
        if !seen.insert(ExactText(name)).inserted { add("duplicate", path) }
        // The value of a map is replaced as a whole.
        if case .map = type { object[name] = nil }
        let value = decode(member, inner, over: object[name].take(), at: path)
        object[name] = value
      }
      return .object(object)
    default: return node.value
    }
  }

  private static func type(of name: String, in container: ValueType) -> ValueType? {
    switch container {
    case .map(let element): element
    case .object(let id): Schema.shared[id].field(name)?.type
    default: nil
    }
  }
}
