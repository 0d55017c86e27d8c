internal import KubeSchema

/// What `kubectl explain` says about the built-in types and their fields.
///
/// The texts are string literals, which cost the compiler almost nothing, and are parsed when the first OpenAPI
/// document is written. A heading has a package and some of its types, and holds for all their versions. The
/// indented lines below it describe fields that all of those types have. A deeper indent continues a line.
///
///     core Secret: The text of the type, which only kinds need.
///     core ConfigMap Secret:
///       data immutable: The text of both fields in both types,
///         and its continuation.
///
/// Invariant: nothing is described twice.
enum Descriptions {
  /// By `core.Pod` for a type, and by `core.PodSpec.volumes` for a field.
  static let all = Dictionary(
    uniqueKeysWithValues: [kinds, metadata, workloads, pods, containers, volumes, devices, networking]
      .flatMap(entries))

  /// Returns `core.Pod` for `io.k8s.api.core.v1.Pod`.
  static func key(of type: TypeInfo) -> String {
    let parts = type.name.split(separator: ".").suffix(3)
    return "\(parts.first ?? "").\(parts.last ?? "")"
  }

  /// Returns the text of the type, and one for each of its fields in their order.
  static func texts(of type: TypeInfo) -> (type: String?, fields: [String?]) {
    let (key, kind) = (key(of: type), type.kinds.first?.kind)
    let fields = type.fields.map { field in
      all["\(key).\(field.name)"] ?? kind.flatMap { commonField(field.name, of: $0) }
    }
    return (all[key] ?? kind.flatMap(list), fields)
  }

  /// Returns nil unless the kind is a list.
  static func list(_ kind: String) -> String? {
    kind.hasSuffix("List") ? "The \(kind.dropLast(4)) objects that a list request returns." : nil
  }

  /// The fields that mean the same in every kind.
  static func commonField(_ name: String, of kind: String) -> String? {
    switch name {
    case "apiVersion": "Which group and version this \(kind) follows."
    case "kind": "Always \(kind)."
    case "metadata" where kind.hasSuffix("List") || kind == "Status":
      "A list's resource version, and the token for its next page."
    case "metadata": "The object's name, labels, annotations and owners."
    case "items": "The objects on this page."
    case "spec": "What this \(kind) asks for."
    case "status": "What the cluster reports about this \(kind). Manifests leave it out."
    default: nil
    }
  }

  private static func entries(of table: String) -> [(String, String)] {
    var lines: [Substring] = []
    for line in table.split(separator: "\n") {
      if line.hasPrefix("    ") { lines[lines.count - 1] += line.dropFirst(3) } else { lines.append(line) }
    }
    var entries: [(String, String)] = []
    var types: [String] = []
    for line in lines {
      let head = line.prefix { $0 != ":" }
      let (names, text) = (head.split(separator: " "), String(line[head.endIndex...].dropFirst(2)))
      if line.hasPrefix(" ") {
        for type in types { entries += names.map { ("\(type).\($0)", text) } }
      } else {
        types = names.dropFirst().map { "\(names[0]).\($0)" }
        if !text.isEmpty { entries += types.map { ($0, text) } }
      }
    }
    return entries
  }
}
