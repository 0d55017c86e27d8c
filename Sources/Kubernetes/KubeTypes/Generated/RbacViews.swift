// Made by scripts/generate-kube-types. Don't change by hand.
// swift-format-ignore-file

package import KubeSchema

/// api.rbac.v1.AggregationRule
package struct AggregationRule: View {
  package static var type: TypeID { TypeID(index: 836) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var clusterRoleSelectors: [LabelSelectorSpec] { get { storage.value(86, "clusterRoleSelectors") } set { storage.putUnlessZero("clusterRoleSelectors", newValue) } }
}

/// api.rbac.v1.ClusterRole
package struct ClusterRole: ResourceView {
  package static var type: TypeID { TypeID(index: 837) }
  package static let groupVersionKind = GroupVersionKind(group: "rbac.authorization.k8s.io", version: "v1", kind: "ClusterRole")
  package static let resource = GroupVersionResource(group: "rbac.authorization.k8s.io", version: "v1", resource: "clusterroles")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var rules: [PolicyRule] { get { storage.value(532, "rules") } set { storage.putUnlessZero("rules", newValue) } }
  package var aggregationRule: AggregationRule? { get { storage.optional(12, "aggregationRule") } set { storage.set("aggregationRule", newValue?.fieldJSON) } }
}

/// api.rbac.v1.ClusterRoleBinding
package struct ClusterRoleBinding: ResourceView {
  package static var type: TypeID { TypeID(index: 838) }
  package static let groupVersionKind = GroupVersionKind(group: "rbac.authorization.k8s.io", version: "v1", kind: "ClusterRoleBinding")
  package static let resource = GroupVersionResource(group: "rbac.authorization.k8s.io", version: "v1", resource: "clusterrolebindings")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var subjects: [Subject] { get { storage.value(624, "subjects") } set { storage.putUnlessZero("subjects", newValue) } }
  package var roleRef: RoleRef { get { storage.value(530, "roleRef") } set { storage.put("roleRef", newValue) } }
}

/// api.rbac.v1.PolicyRule
package struct PolicyRule: View {
  package static var type: TypeID { TypeID(index: 841) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var verbs: [String] { get { storage.value(697, "verbs") } set { storage.put("verbs", newValue) } }
  package var apiGroups: [String] { get { storage.value(30, "apiGroups") } set { storage.putUnlessZero("apiGroups", newValue) } }
  package var resources: [String] { get { storage.value(522, "resources") } set { storage.putUnlessZero("resources", newValue) } }
  package var resourceNames: [String] { get { storage.value(519, "resourceNames") } set { storage.putUnlessZero("resourceNames", newValue) } }
  package var nonResourceURLs: [String] { get { storage.value(389, "nonResourceURLs") } set { storage.putUnlessZero("nonResourceURLs", newValue) } }
}

/// api.rbac.v1.RoleRef
package struct RoleRef: View {
  package static var type: TypeID { TypeID(index: 846) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var apiGroup: String { get { storage.value(29, "apiGroup") } set { storage.put("apiGroup", newValue) } }
  package var kind: String { get { storage.value(295, "kind") } set { storage.put("kind", newValue) } }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
}

/// api.rbac.v1.Subject
package struct Subject: View {
  package static var type: TypeID { TypeID(index: 847) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.put("kind", newValue) } }
  package var apiGroup: String { get { storage.value(29, "apiGroup") } set { storage.putUnlessZero("apiGroup", newValue) } }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var namespace: String { get { storage.value(365, "namespace") } set { storage.putUnlessZero("namespace", newValue) } }
}
