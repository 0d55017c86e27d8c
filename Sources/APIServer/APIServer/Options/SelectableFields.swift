internal import Catalog
internal import CustomResources
internal import KubeObject
internal import KubeSchema

/// What a kind's objects can be selected by besides their labels. Every kind has its name and namespace; some
/// have more, and a client that names another is refused.
struct SelectableFields: Sendable {
  /// As the store's kind has it: by which name, and where in the object.
  struct Field: Sendable {
    var name: String
    var path: [String]
    /// What an object has that says nothing.
    var absent: String
    /// The field whose value stands in where this one is empty.
    var fallback: String?

    init(_ name: String, _ path: [String]? = nil, absent: String = "", fallback: String? = nil) {
      self.name = name
      self.path = path ?? name.split(separator: ".").map(String.init)
      self.absent = absent
      self.fallback = fallback
    }
  }

  var fields: [Field]
  /// Names that a version has for those of the store's kind.
  private var renamed: [String: String]
  /// Whether the kind has a table of its own, which decides the words of a refusal.
  private var isOwn: Bool
  private var isNamespaced: Bool

  static func of(_ served: ServedResource) -> SelectableFields {
    if let custom = served.custom {
      // As CRDs have them: `.spec.colour`.
      let fields = custom.selectableFields.map { Field($0.path) }
      return SelectableFields(fields: fields, renamed: [:], isOwn: true, isNamespaced: served.isNamespaced)
    }
    let fields = table[served.storedAs.groupKind]
    return SelectableFields(
      fields: fields ?? [], renamed: aliases[served.kind.groupKind] ?? [:], isOwn: fields != nil,
      isNamespaced: served.isNamespaced)
  }

  private func supports(_ name: String) -> Bool {
    if name == "metadata.namespace" { return isNamespaced || !isOwn }
    return name == "metadata.name" || fields.contains { $0.name == name }
  }

  /// The selector in the names of the store's kind. Throws 400 for a field that can't be selected by.
  func translated(_ selector: FieldSelector) throws(APIStatus) -> FieldSelector {
    if selector.isEverything { return selector }
    var requirements: [FieldSelector.Requirement] = []
    for requirement in selector.requirements {
      let name = renamed[requirement.path] ?? requirement.path
      guard supports(name) else {
        throw .badRequest(
          isOwn
            ? "field label not supported: \(requirement.path)"
            : "\"\(requirement.path)\" is not a known field selector: only \"metadata.name\", \"metadata.namespace\""
        )
      }
      requirements.append(.init(name, isNegated: requirement.isNegated, requirement.value.text))
    }
    return FieldSelector(requirements: requirements)
  }

  private static let aliases = [
    GroupKind(group: "events.k8s.io", kind: "Event"): eventNames,
    GroupKind(group: "", kind: "Pod"): ["spec.host": "spec.nodeName"],
  ]

  private static let eventNames = [
    "regarding.kind": "involvedObject.kind", "regarding.namespace": "involvedObject.namespace",
    "regarding.name": "involvedObject.name", "regarding.uid": "involvedObject.uid",
    "regarding.apiVersion": "involvedObject.apiVersion",
    "regarding.resourceVersion": "involvedObject.resourceVersion",
    "regarding.fieldPath": "involvedObject.fieldPath", "reportingController": "reportingComponent",
  ]

  private static let table: [GroupKind: [Field]] = {
    func core(_ kind: String) -> GroupKind { GroupKind(group: "", kind: kind) }
    let signer = [Field("spec.signerName")]
    return [
      core("Pod"): [
        Field("spec.nodeName"), Field("spec.restartPolicy"), Field("spec.schedulerName"),
        Field("spec.serviceAccountName"), Field("spec.hostNetwork", absent: "false"), Field("status.phase"),
        Field("status.podIP"), Field("status.nominatedNodeName"),
        // Kubernetes accepts this name, and gives it no value.
        Field("status.podIPs", []),
      ],
      core("Event"): [
        Field("involvedObject.kind"), Field("involvedObject.namespace"), Field("involvedObject.name"),
        Field("involvedObject.uid"), Field("involvedObject.apiVersion"),
        Field("involvedObject.resourceVersion"),
        Field("involvedObject.fieldPath"), Field("reason"), Field("reportingComponent"),
        Field("source", ["source", "component"], fallback: "reportingComponent"), Field("type"),
      ],
      core("Namespace"): [Field("status.phase"), Field("name", ["metadata", "name"])],
      core("Secret"): [Field("type")],
      core("Service"): [Field("spec.clusterIP"), Field("spec.type")],
      core("Node"): [Field("spec.unschedulable", absent: "false")],
      core("ReplicationController"): [Field("status.replicas", absent: "0")],
      GroupKind(group: "apps", kind: "ReplicaSet"): [Field("status.replicas", absent: "0")],
      GroupKind(group: "batch", kind: "Job"): [
        Field("status.successful", ["status", "succeeded"], absent: "0")
      ],
      GroupKind(group: "certificates.k8s.io", kind: "CertificateSigningRequest"): signer,
      GroupKind(group: "certificates.k8s.io", kind: "ClusterTrustBundle"): signer,
      GroupKind(group: "certificates.k8s.io", kind: "PodCertificateRequest"): signer + [
        Field("spec.nodeName"), Field("spec.podName"),
      ],
      GroupKind(group: "resource.k8s.io", kind: "ResourceSlice"): [
        Field("spec.driver"), Field("spec.nodeName"),
      ],
    ]
  }()
}
