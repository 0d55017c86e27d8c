package import KubeObject
package import KubeSchema

/// The roles and bindings that every cluster starts with.
package enum BootstrapPolicy {
  private static let group = "rbac.authorization.k8s.io"

  /// In the order in which they are best made: cluster roles first. Made anew by each call, for they are
  /// needed but once. Roles that gather others come without rules.
  package static var objects: [(resource: GroupResource, object: JSONValue)] { objects(in: bootstrapTable) }

  /// Reads a table in the format of `bootstrapTable`.
  static func objects(in table: StaticString) -> [(resource: GroupResource, object: JSONValue)] {
    var objects: [(resource: GroupResource, object: JSONValue)] = []
    for line in lines(of: table) {
      if line[0] == "r" || line[0] == "u" {
        let rule = rule(line)
        guard var role = objects.popLast() else { continue }
        role.object["rules"] = .array((role.object["rules"]?.array ?? []) + [rule])
        objects.append(role)
      } else {
        objects.append(object(line))
      }
    }
    return objects
  }

  /// What all nodes may do, whatever runs on them.
  static var nodeRules: [PolicyRule] {
    objects.first { $0.resource.resource == "clusterroles" && $0.object.name == "system:node" }
      .map { PolicyRule.all(of: $0.object) } ?? []
  }

  private static func lines(of table: StaticString) -> [[String]] {
    let text = UnsafeBufferPointer(start: table.utf8Start, count: table.utf8CodeUnitCount)
    return text.split(separator: UInt8(ascii: "\n")).map { line in
      line.split(separator: UInt8(ascii: "\t"), omittingEmptySubsequences: false)
        .map { String(decoding: $0, as: UTF8.self) }
    }
  }

  private static func rule(_ words: [String]) -> JSONValue {
    func list(_ at: Int) -> JSONValue {
      .strings(words[at].split(separator: ",", omittingEmptySubsequences: false).map(String.init))
    }
    if words[0] == "u" { return ["nonResourceURLs": list(2), "verbs": list(1)] }
    var rule: JSONValue = ["apiGroups": list(2), "resources": list(3), "verbs": list(1)]
    if words.count > 4 { rule["resourceNames"] = list(4) }
    return rule
  }

  /// Of a line that begins an object.
  private static func object(_ words: [String]) -> (resource: GroupResource, object: JSONValue) {
    let isNamespaced = words[0] == "R" || words[0] == "b"
    let rest = words.dropFirst(isNamespaced ? 3 : 2)
    var metadata: JSONValue = ["name": .string(words[isNamespaced ? 2 : 1])]
    if isNamespaced { metadata["namespace"] = .string(words[1]) }
    metadata["labels"] = ["kubernetes.io/bootstrapping": "rbac-defaults"]
    metadata["annotations"] = ["rbac.authorization.kubernetes.io/autoupdate": "true"]
    var object: JSONValue = ["apiVersion": .string(group + "/v1"), "metadata": metadata]
    let resource: String
    switch words[0] {
    case "C", "R":
      resource = isNamespaced ? "roles" : "clusterroles"
      object["kind"] = isNamespaced ? "Role" : "ClusterRole"
      if let gatherer = rest.first, !gatherer.isEmpty {
        object.set("metadata", "labels", label(gatherer), to: "true")
      }
      if rest.count > 1, let gathered = rest.last {
        object["aggregationRule"] = [
          "clusterRoleSelectors": [["matchLabels": .object([label(gathered): "true"])]]
        ]
      }
    default:
      resource = isNamespaced ? "rolebindings" : "clusterrolebindings"
      object["kind"] = isNamespaced ? "RoleBinding" : "ClusterRoleBinding"
      object["roleRef"] = [
        "apiGroup": .string(group), "kind": isNamespaced ? "Role" : "ClusterRole",
        "name": .string(rest.first ?? ""),
      ]
      let subjects = rest.dropFirst().map(subject)
      if !subjects.isEmpty { object["subjects"] = .array(subjects) }
    }
    return (GroupResource(group: group, resource: resource), object)
  }

  private static func label(_ role: String) -> String { group + "/aggregate-to-" + role }

  private static func subject(_ word: String) -> JSONValue {
    let name = String(word.dropFirst(2))
    guard word.first == "S" else {
      return [
        "kind": word.first == "U" ? "User" : "Group", "apiGroup": .string(group), "name": .string(name),
      ]
    }
    let parts = name.split(separator: "/").map(String.init)
    return ["kind": "ServiceAccount", "name": .string(parts[1]), "namespace": .string(parts[0])]
  }
}
