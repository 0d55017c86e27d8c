internal import Conversions
package import KubeObject
internal import KubeSchema

/// A CustomResourceDefinition as the server serves it. Made once for each state of the definition.
package struct CRD: Sendable {
  package let uid: String
  package let group: String
  /// The accepted names; other CRDs of the group may have taken those in the spec.
  package let plural: String
  package let singular: String
  package let kind: String
  package let listKind: String
  package let shortNames: [String]
  package let categories: [String]
  package let isNamespaced: Bool
  /// Whether its resources are served at all.
  package let isEstablished: Bool
  /// Whether it is being deleted, with all its objects; none can be created then.
  package let isTerminating: Bool
  /// In the definition's order.
  package let versions: [CustomVersion]
  /// The version that objects are stored in.
  package let storageVersion: String

  package var served: [CustomVersion] { isEstablished ? versions.filter(\.isServed) : [] }

  package func version(_ name: String) -> CustomVersion? { versions.first { exactly($0.kind.version, name) } }

  /// Why nothing can be created while the definition goes away.
  package static let isGoingAway = "create not allowed while custom resource definition is terminating"

  /// Of a definition in any of its versions. Throws for what is none.
  package init(_ crd: JSONValue) throws(APIStatus) {
    let object = try Self.v1(crd)
    guard let spec = object["spec"] else { throw .internalError("the CustomResourceDefinition has no spec") }
    func text(_ name: String) -> String { object.at("status", "acceptedNames", name)?.string ?? "" }
    func texts(_ name: String) -> [String] {
      (object.at("status", "acceptedNames", name)?.array ?? []).compactMap(\.string)
    }
    uid = object.uid
    group = spec["group"]?.string ?? ""
    plural = text("plural")
    singular = text("singular")
    kind = text("kind")
    listKind = text("listKind")
    shortNames = texts("shortNames")
    categories = texts("categories")
    isNamespaced = spec["scope"]?.string == "Namespaced"
    let hasNames = ![plural, singular, kind, listKind].contains("")
    isEstablished = hasNames && object.holds("Established")
    isTerminating = object.holds("Terminating")
    let parts = spec["versions"]?.array ?? []
    let storage = Self.storage(of: parts, spec)
    storageVersion = storage.version
    var versions: [CustomVersion] = []
    for part in parts {
      let name = part["name"]?.string ?? ""
      versions.append(
        CustomVersion(
          part, kind: GroupVersionKind(group: group, version: name, kind: kind), listKind: listKind,
          isNamespaced: isNamespaced, storage: storage,
          deprecationWarning: Self.warning(for: part, of: parts, group: group, kind: kind),
          isTerminating: isTerminating))
    }
    self.versions = versions
  }

  /// In the version that clients have it in; the store has an older one.
  static func v1(_ crd: JSONValue) throws(APIStatus) -> JSONValue {
    try converted(crd, to: "v1")
  }

  static func converted(_ crd: JSONValue, to version: String) throws(APIStatus) -> JSONValue {
    let group = "apiextensions.k8s.io"
    let kind = "CustomResourceDefinition"
    let isOld = crd.apiVersion == group + "/v1beta1"
    return try Conversion.convert(
      crd, from: GroupVersionKind(group: group, version: isOld ? "v1beta1" : "v1", kind: kind),
      to: GroupVersionKind(group: group, version: version, kind: kind))
  }

  /// Schemas that several versions have alike are read once.
  private static func storage(of versions: [JSONValue], _ spec: JSONValue) -> CustomVersion.Storage {
    var patterns = RegexCache()
    var schemas: [String: StructuralSchema] = [:]
    var known: [(source: JSONValue, schema: StructuralSchema)] = []
    for version in versions {
      let source = version.at("schema", "openAPIV3Schema") ?? [:]
      let schema = known.first { $0.source == source }?.schema ?? StructuralSchema(source, &patterns)
      known.append((source, schema))
      schemas[version["name"]?.string ?? ""] = schema
    }
    func names(where flag: String?) -> [String] {
      versions.filter { version in flag.map { version[$0]?.bool ?? false } ?? true }.map {
        $0["name"]?.string ?? ""
      }
    }
    return CustomVersion.Storage(
      version: names(where: "storage").first ?? "", names: names(where: nil),
      schemas: schemas, webhook: ConversionWebhook(spec: spec),
      keepsUnknown: spec["preserveUnknownFields"]?.bool ?? false, specHash: spec.encoded().hashValue)
  }

  /// Points to the best version that isn't deprecated itself.
  private static func warning(
    for version: JSONValue, of versions: [JSONValue], group: String, kind: String
  ) -> String? {
    guard version["deprecated"]?.bool ?? false else { return nil }
    if let text = version["deprecationWarning"]?.string { return text }
    let name = version["name"]?.string ?? ""
    let better = versions.filter { ($0["served"]?.bool ?? false) && !($0["deprecated"]?.bool ?? false) }
      .compactMap { $0["name"]?.string }.filter { VersionPriority(name) < VersionPriority($0) }
      .max { VersionPriority($0) < VersionPriority($1) }
    let warning = "\(group)/\(name) \(kind) is deprecated"
    return better.map { "\(warning); use \(group)/\($0) \(kind)" } ?? warning
  }
}
