package import KubeObject
internal import KubeSchema

/// A custom resource's schemas as OpenAPI documents have them, for `kubectl explain` and clients that check
/// by them.
package struct PublishedSchema: Sendable {
  package enum Version: Sendable {
    case v2, v3

    fileprivate var references: String { self == .v2 ? "#/definitions/" : "#/components/schemas/" }
  }

  private static let meta = "io.k8s.apimachinery.pkg.apis.meta.v1."

  private let version: Version

  fileprivate init(_ version: Version) { self.version = version }

  fileprivate func reference(_ name: String, _ description: String) -> JSONValue {
    let target: JSONValue = .string(version.references + name)
    // OpenAPI 3.0 has nothing beside a reference, so upstream wraps it there.
    if version == .v2 { return ["$ref": target, "description": .string(description)] }
    return ["allOf": [["$ref": target]], "description": .string(description)]
  }

  /// Conformance tests match on the first words of these descriptions.
  fileprivate func addType(to properties: inout JSONObject) {
    properties["apiVersion"] = [
      "type": "string",
      "description": "APIVersion defines the versioned schema of this object, as its group and version.",
    ]
    properties["kind"] = [
      "type": "string",
      "description": "Kind is a string value representing the type of this object, in CamelCase.",
    ]
  }

  fileprivate func addOwnFields(to schema: inout JSONValue) {
    var properties = schema["properties"]?.object ?? JSONObject()
    addType(to: &properties)
    properties["metadata"] = reference(
      Self.meta + "ObjectMeta", "Standard object's metadata: its name, labels, annotations and owners.")
    schema["properties"] = .object(properties)
  }

  fileprivate func addListFields(to properties: inout JSONObject) {
    addType(to: &properties)
    properties["metadata"] = reference(
      Self.meta + "ListMeta", "Standard list metadata: its resource version and continue token.")
  }

  /// A schema of a definition, with what its extensions mean said in OpenAPI's own terms.
  fileprivate func published(_ schema: JSONValue) -> JSONValue {
    var result = schema
    if version == .v2 { simplify(&result) }
    if let fields = result["properties"]?.object {
      var inner = JSONObject(minimumCapacity: fields.count)
      for (name, field) in fields { inner[name] = published(field) }
      result["properties"] = .object(inner)
    }
    for name in ["items", "additionalProperties"] {
      if let inner = result[name], inner.object != nil { result[name] = published(inner) }
    }
    func says(_ flag: String) -> Bool { result[flag]?.bool ?? false }
    if version == .v3, says("x-kubernetes-int-or-string") { sayIntOrString(&result) }
    if says("x-kubernetes-embedded-resource"), version == .v3 || !says("x-kubernetes-preserve-unknown-fields")
    {
      addOwnFields(to: &result)
      var required = result["required"]?.array ?? []
      for name: JSONValue in ["kind", "apiVersion"] where !required.contains(name) { required.append(name) }
      result["required"] = .array(required)
    }
    return result
  }

  private func sayIntOrString(_ schema: inout JSONValue) {
    let either: JSONValue = [["type": "integer"], ["type": "string"]]
    if schema["anyOf"] == either || schema["allOf"]?[0]?["anyOf"] == either { return }
    if schema["anyOf"] == nil {
      schema["anyOf"] = either
    } else {
      schema["allOf"] = .array([["anyOf": either]] + (schema["allOf"]?.array ?? []))
    }
  }

  /// OpenAPI 2 can't say everything, and kubectl refuses what it can't find in it.
  private func simplify(_ schema: inout JSONValue) {
    for name in ["allOf", "anyOf", "oneOf", "not"] { schema[name] = nil }
    let isNullable = schema["nullable"]?.bool ?? false
    schema["nullable"] = nil
    if isNullable { schema["type"] = nil }
    if isNullable || schema["x-kubernetes-preserve-unknown-fields"]?.bool ?? false {
      schema["items"] = nil
      schema["properties"] = nil
      schema["additionalProperties"] = nil
      // kubectl cannot read an array without items, and takes an object without properties for a closed one.
      if ["array", "object"].contains(schema["type"]?.string) { schema["type"] = nil }
    }
    // kubectl takes a null for a missing field.
    let required = (schema["required"]?.array ?? []).filter { name in
      (schema["properties"]?[name.string ?? ""] ?? schema["additionalProperties"])?["nullable"]?.bool != true
    }
    schema["required"] = required.isEmpty ? nil : .array(required)
  }
}

extension CustomVersion {
  /// The name of its schema in OpenAPI documents: `io.example.v1.Backup`.
  package var openAPIName: String { openAPIName(of: kind.kind) }
  package var openAPIListName: String { openAPIName(of: listKind) }

  private func openAPIName(of kind: String) -> String {
    let group = self.kind.group.split(separator: ".").reversed().joined(separator: ".")
    return "\(group).\(self.kind.version).\(kind)"
  }

  package func openAPISchema(_ version: PublishedSchema.Version = .v3) -> JSONValue {
    let publishing = PublishedSchema(version)
    let source = schema.source
    var result: JSONValue
    let isOpen = storage.keepsUnknown || schema.root.keepsUnknown
    if version == .v2 && isOpen {
      result = ["type": "object"]
    } else {
      result = publishing.published(source)
      publishing.addOwnFields(to: &result)
    }
    addExtensions(to: &result, kind.kind)
    return result
  }

  package func openAPIListSchema(_ version: PublishedSchema.Version = .v3) -> JSONValue {
    let publishing = PublishedSchema(version)
    var properties = JSONObject()
    let item = publishing.reference(openAPIName, "One \(kind.kind).")
    properties["items"] = ["type": "array", "description": "The objects of the list.", "items": item]
    publishing.addListFields(to: &properties)
    var result: JSONValue = [
      "type": "object", "description": .string("\(listKind) is a list of \(kind.kind)"),
      "required": ["items"],
      "properties": .object(properties),
    ]
    addExtensions(to: &result, listKind)
    return result
  }

  private func addExtensions(to schema: inout JSONValue, _ kind: String) {
    schema["x-kubernetes-group-version-kind"] = [
      ["group": .string(self.kind.group), "kind": .string(kind), "version": .string(self.kind.version)]
    ]
    guard !selectableFields.isEmpty else { return }
    schema["x-kubernetes-selectable-fields"] = .array(
      selectableFields.map { ["fieldPath": .string($0.path)] })
  }
}
