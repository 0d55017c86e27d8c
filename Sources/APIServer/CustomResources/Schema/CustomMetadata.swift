internal import KubeObject
internal import KubeSchema
internal import ValidationCore

/// The metadata of custom objects, and of those that stand within others: read by its type, as that of all
/// kinds is.
enum CustomMetadata {
  /// Why a metadata can't be read, in the words of Go's decoder.
  struct Fault: Error, Sendable {
    let message: String
  }

  private static let type = Schema.shared.type(named: "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta")
  private static let unknownField = "unknown field \""

  /// Drops what the type doesn't know, whose paths within the metadata come back, nulls and empty values.
  static func read(_ metadata: inout JSONValue) throws(Fault) -> [String] {
    if metadata.isNull { metadata = [:] }
    guard let type else { return [] }
    var reader = SchemaReader()
    reader.isWhole = true
    do throws(SchemaMismatch) {
      try reader.object(&metadata, type)
    } catch {
      throw Fault(message: error.message)
    }
    // Unlike in a built-in kind, an empty list does not ask for the managers to be forgotten.
    if metadata["managedFields"]?.array?.isEmpty == true { metadata["managedFields"] = nil }
    return reader.findings.messages.map { String($0.dropFirst(unknownField.count).dropLast()) }
  }

  /// Of what lies in the store already: members that can't be read fall away too.
  static func dropInvalidFields(_ metadata: inout JSONValue) {
    var whole = metadata
    if (try? read(&whole)) != nil {
      metadata = whole
      return
    }
    var result = JSONObject()
    for (name, field) in metadata.object ?? JSONObject() {
      var single: JSONValue = .object([name: field])
      if (try? read(&single)) != nil, let value = single[name] { result[name] = value }
    }
    metadata = .object(result)
  }
}
