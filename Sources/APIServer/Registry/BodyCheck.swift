package import Catalog
internal import CustomResources
package import KubeObject
package import KubeSchema
internal import Strategies
internal import ValidationCore

/// Reads objects that clients send by their type: built-in kinds by the tables, custom ones by their schema.
/// What the type doesn't know falls away, with a warning or a refusal, as the client wants it
/// (`fieldValidation`).
package enum BodyCheck {
  /// Returns the warnings. Throws 400 for a value of the wrong type, and under strict validation for an
  /// unknown field.
  package static func read(
    _ object: inout JSONValue, served: ServedResource, _ options: WriteOptions,
    parsed: ParseFindings = ParseFindings()
  ) throws(APIStatus) -> [String] {
    guard let version = served.custom else {
      return try read(&object, as: served.kind, options, parsed: parsed)
    }
    return try warnings(parsed, unknown: try version.prune(&object), served.kind, options)
  }

  /// The same for a built-in kind, which need not be a resource's.
  package static func read(
    _ object: inout JSONValue, as kind: GroupVersionKind, _ options: WriteOptions, parsed: ParseFindings
  ) throws(APIStatus) -> [String] {
    var unknown = try SchemaCheck.read(&object, as: kind, isWhole: true).messages
    if parsed.sortsUnknownFields { unknown.sort { ExactText($0) < ExactText($1) } }
    return try warnings(parsed, unknown: unknown, kind, options)
  }

  private static func warnings(
    _ parsed: ParseFindings, unknown: [String], _ kind: GroupVersionKind, _ options: WriteOptions
  ) throws(APIStatus) -> [String] {
    if unknown.isEmpty, parsed.fields.isEmpty, parsed.yamlKeys.isEmpty { return [] }
    var seen: Set<ExactText> = []
    let fields = (parsed.fields + unknown).filter { seen.insert(ExactText($0)).inserted }
    switch options.fieldValidation {
    case .ignore: return []
    case .warn: return parsed.yamlKeys + fields
    case .strict:
      let findings = (parsed.yamlError.map { [$0] } ?? []) + fields
      throw .badRequest(
        "\(kind.kind) in version \"\(kind.version)\" cannot be handled as a \(kind.kind): "
          + "strict decoding error: " + findings.joined(separator: ", "))
    }
  }

  /// Fills in what the client left out.
  package static func complete(_ object: inout JSONValue, served: ServedResource) throws(APIStatus) {
    object["apiVersion"] = .string(served.kind.apiVersion)
    object["kind"] = .string(served.kind.kind)
    switch served.shape {
    case .builtIn: Defaulting.apply(&object, as: served.kind)
    case .custom(let version): version.applyDefaults(&object)
    }
  }

  /// Throws 400 if the object names another kind or version than the request's path.
  package static func checkKind(_ object: JSONValue, expected: GroupVersionKind) throws(APIStatus) {
    let kind = object["kind"]?.string ?? ""
    let version = object["apiVersion"]?.string ?? ""
    if !kind.isEmpty, kind != expected.kind || (!version.isEmpty && version != expected.apiVersion) {
      let said = GroupVersionKind(apiVersion: version, kind: kind)
      if said.group == expected.group, said.kind == expected.kind {
        throw .badRequest(
          "the API version in the data (\(version)) does not match the expected API version (\(expected.apiVersion))"
        )
      }
      throw .badRequest(
        "\(expected.kind) in version \"\(expected.version)\" cannot be handled as a \(expected.kind): "
          + "no kind \"\(kind)\" is registered for version \"\(version)\"")
    }
    if kind.isEmpty, !version.isEmpty, version != expected.apiVersion {
      throw .badRequest(
        "the API version in the data (\(version)) does not match the expected API version (\(expected.apiVersion))"
      )
    }
  }
}
