internal import KubeObject
internal import KubeSchema

/// A subfolder such as `namespace=shop`, which does for its files what `kubectl apply --namespace shop` does.
///
/// The namespace is part of the path, so that a file cannot lose it by being downloaded or rendered again.
enum NamespaceFolder {
  private static let prefix = "namespace="
  private static let clusterKinds = Set(
    Schema.shared.resources.filter { !$0.namespaced }.map { GroupKind(group: $0.group, kind: $0.kind) })

  /// The namespace of the innermost such folder in an add-on's name, if there is one.
  static func namespace(of addon: String) throws(AddonProblem) -> String? {
    guard let folder = addon.split(separator: "/").dropLast().last(where: { $0.hasPrefix(prefix) }) else {
      return nil
    }
    let name = String(folder.dropFirst(prefix.count))
    guard NameRules.dnsLabel(name).isEmpty else {
      throw AddonProblem(
        message: "a namespace has up to 63 lower-case letters, digits and inner dashes; rename \(folder)")
    }
    return name
  }

  /// A custom kind's scope is not known here. The API ignores the namespace of one that has none.
  static func placing(_ object: JSONValue, in namespace: String?) -> JSONValue {
    guard let namespace, [.null, ""].contains(object.value(at: "metadata", "namespace")),
      !clusterKinds.contains(ObjectReference(object).type.groupKind)
    else { return object }
    // The namespace comes first, because `Truncation` takes the last field for the end of the file.
    var metadata: JSONValue = ["namespace": .string(namespace)]
    for (key, value) in object.object(at: "metadata") where key != "namespace" { metadata[key] = value }
    var object = object
    object["metadata"] = metadata
    return object
  }
}
