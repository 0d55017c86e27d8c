internal import KubeObject

/// What OpenAPI documents say of a few types, and nothing else in the server needs.
enum TypeExtensions {
  /// Types whose objects are replaced as a whole by whoever applies them.
  static let atomic: Set<String> = names(
    """
    core.v1: ConfigMapKeySelector EndpointAddress EndpointPort FileKeySelector LocalObjectReference
    core.v1: NodeSelector NodeSelectorTerm ObjectFieldSelector ObjectReference ResourceFieldSelector
    core.v1: ScopeSelector SecretKeySelector SecretReference TopologySelectorTerm TypedLocalObjectReference
    admissionregistration.v1: MatchResources NamedRuleWithOperations ParamKind ParamRef Variable
    admissionregistration.v1beta1: MatchResources NamedRuleWithOperations ParamKind ParamRef Variable
    admissionregistration.v1alpha1: MatchResources NamedRuleWithOperations ParamKind ParamRef
    autoscaling.v1: CrossVersionObjectReference
    discovery.v1: EndpointPort
    networking.v1: ServiceBackendPort
    rbac.v1: RoleRef Subject
    """
  ).union([OpenAPISchemas.meta + "LabelSelector", OpenAPISchemas.meta + "OwnerReference"])

  /// Types of which only one field may be set, and the field that says which.
  static let unions: [String: JSONValue] = {
    func union(_ discriminator: String?, _ members: JSONObject) -> JSONValue {
      var union: JSONObject = [:]
      if let discriminator { union["discriminator"] = .string(discriminator) }
      union["fields-to-discriminateBy"] = .object(members)
      return .object(union)
    }
    let profile = union("type", ["localhostProfile": "LocalhostProfile"])
    let unions: [String: JSONValue] = [
      "core.v1.AppArmorProfile": profile,
      "core.v1.SeccompProfile": profile,
      "core.v1.PodSchedulingGroup": union(nil, ["podGroupName": "PodGroupName"]),
      "flowcontrol.v1.LimitResponse": union("type", ["queuing": "Queuing"]),
      "flowcontrol.v1.PriorityLevelConfigurationSpec": union(
        "type", ["exempt": "Exempt", "limited": "Limited"]),
      "flowcontrol.v1.Subject": union(
        "kind", ["group": "Group", "serviceAccount": "ServiceAccount", "user": "User"]),
      "scheduling.v1alpha2.PodGroupSchedulingPolicy": union(nil, ["basic": "Basic", "gang": "Gang"]),
      "scheduling.v1alpha2.PodGroupTemplateReference": union(nil, ["workload": "Workload"]),
    ]
    return Dictionary(uniqueKeysWithValues: unions.map { ("io.k8s.api." + $0, $1) })
  }()

  private static func names(_ text: String) -> Set<String> {
    var names: Set<String> = []
    for line in text.split(separator: "\n") {
      let words = line.split(separator: " ")
      guard let package = words.first?.dropLast() else { continue }
      for word in words.dropFirst() { names.insert("io.k8s.api.\(package).\(word)") }
    }
    return names
  }
}
