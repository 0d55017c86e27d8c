// Made by scripts/generate-kube-types. Don't change by hand.
// swift-format-ignore-file

package import KubeObject
package import KubeSchema

/// api.policy.v1.Eviction
package struct Eviction: KindView {
  package static var type: TypeID { TypeID(index: 826) }
  package static let groupVersionKind = GroupVersionKind(group: "policy", version: "v1", kind: "Eviction")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var deleteOptions: DeleteOptionsSpec? { get { storage.optional(139, "deleteOptions") } set { storage.set("deleteOptions", newValue?.fieldJSON) } }
}

/// api.policy.v1.PodDisruptionBudget
package struct PodDisruptionBudget: ResourceView {
  package static var type: TypeID { TypeID(index: 827) }
  package static let groupVersionKind = GroupVersionKind(group: "policy", version: "v1", kind: "PodDisruptionBudget")
  package static let resource = GroupVersionResource(group: "policy", version: "v1", resource: "poddisruptionbudgets")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: PodDisruptionBudgetSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: PodDisruptionBudgetStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.policy.v1.PodDisruptionBudgetSpec
package struct PodDisruptionBudgetSpec: View {
  package static var type: TypeID { TypeID(index: 829) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var minAvailable: IntOrString? { get { storage.optional(351, "minAvailable") } set { storage.set("minAvailable", newValue?.fieldJSON) } }
  package var selector: LabelSelectorSpec? { get { storage.optional(567, "selector") } set { storage.set("selector", newValue?.fieldJSON) } }
  package var maxUnavailable: IntOrString? { get { storage.optional(343, "maxUnavailable") } set { storage.set("maxUnavailable", newValue?.fieldJSON) } }
  package var unhealthyPodEvictionPolicy: String? { get { storage.optional(678, "unhealthyPodEvictionPolicy") } set { storage.set("unhealthyPodEvictionPolicy", newValue?.fieldJSON) } }
}

/// api.policy.v1.PodDisruptionBudgetStatus
package struct PodDisruptionBudgetStatus: View {
  package static var type: TypeID { TypeID(index: 830) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var observedGeneration: Int { get { storage.value(398, "observedGeneration") } set { storage.putUnlessZero("observedGeneration", newValue) } }
  package var disruptedPods: FieldMap<Timestamp> { get { storage.value(156, "disruptedPods") } set { storage.putUnlessZero("disruptedPods", newValue) } }
  package var disruptionsAllowed: Int { get { storage.value(157, "disruptionsAllowed") } set { storage.put("disruptionsAllowed", newValue) } }
  package var currentHealthy: Int { get { storage.value(124, "currentHealthy") } set { storage.put("currentHealthy", newValue) } }
  package var desiredHealthy: Int { get { storage.value(145, "desiredHealthy") } set { storage.put("desiredHealthy", newValue) } }
  package var expectedPods: Int { get { storage.value(189, "expectedPods") } set { storage.put("expectedPods", newValue) } }
  package var conditions: [Condition] { get { storage.value(97, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
}
