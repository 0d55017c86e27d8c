// Made by scripts/generate-kube-types. Don't change by hand.
// swift-format-ignore-file

package import KubeObject
package import KubeSchema

/// apimachinery.pkg.apis.meta.v1.Condition
package struct Condition: View {
  package static var type: TypeID { TypeID(index: 1152) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var status: ConditionStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
  package var observedGeneration: Int { get { storage.value(398, "observedGeneration") } set { storage.putUnlessZero("observedGeneration", newValue) } }
  package var lastTransitionTime: Timestamp? { get { storage.optional(312, "lastTransitionTime") } set { storage.set("lastTransitionTime", newValue?.fieldJSON) } }
  package var reason: String { get { storage.value(486, "reason") } set { storage.put("reason", newValue) } }
  package var message: String { get { storage.value(346, "message") } set { storage.put("message", newValue) } }
}

/// apimachinery.pkg.apis.meta.v1.DeleteOptions
package struct DeleteOptionsSpec: View {
  package static var type: TypeID { TypeID(index: 1154) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var gracePeriodSeconds: Int? { get { storage.optional(234, "gracePeriodSeconds") } set { storage.set("gracePeriodSeconds", newValue?.fieldJSON) } }
  package var preconditions: Preconditions? { get { storage.optional(455, "preconditions") } set { storage.set("preconditions", newValue?.fieldJSON) } }
  package var orphanDependents: Bool? { get { storage.optional(407, "orphanDependents") } set { storage.set("orphanDependents", newValue?.fieldJSON) } }
  package var propagationPolicy: String? { get { storage.optional(469, "propagationPolicy") } set { storage.set("propagationPolicy", newValue?.fieldJSON) } }
  package var dryRun: [String] { get { storage.value(167, "dryRun") } set { storage.putUnlessZero("dryRun", newValue) } }
  package var ignoreStoreReadErrorWithClusterBreakingPotential: Bool? { get { storage.optional(260, "ignoreStoreReadErrorWithClusterBreakingPotential") } set { storage.set("ignoreStoreReadErrorWithClusterBreakingPotential", newValue?.fieldJSON) } }
}

/// apimachinery.pkg.apis.meta.v1.FieldSelectorRequirement
package struct FieldSelectorRequirement: View {
  package static var type: TypeID { TypeID(index: 1155) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var key: String { get { storage.value(291, "key") } set { storage.put("key", newValue) } }
  package var `operator`: String { get { storage.value(403, "operator") } set { storage.put("operator", newValue) } }
  package var values: [String] { get { storage.value(695, "values") } set { storage.putUnlessZero("values", newValue) } }
}

/// apimachinery.pkg.apis.meta.v1.GroupResource
package struct GroupResourceSpec: View {
  package static var type: TypeID { TypeID(index: 1158) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var group: String { get { storage.value(235, "group") } set { storage.put("group", newValue) } }
  package var resource: String { get { storage.value(510, "resource") } set { storage.put("resource", newValue) } }
}

/// apimachinery.pkg.apis.meta.v1.LabelSelector
package struct LabelSelectorSpec: View {
  package static var type: TypeID { TypeID(index: 1163) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var matchLabels: FieldMap<String> { get { storage.value(336, "matchLabels") } set { storage.putUnlessZero("matchLabels", newValue) } }
  package var matchExpressions: [LabelSelectorRequirement] { get { storage.value(332, "matchExpressions") } set { storage.putUnlessZero("matchExpressions", newValue) } }
}

/// apimachinery.pkg.apis.meta.v1.LabelSelectorRequirement
package struct LabelSelectorRequirement: View {
  package static var type: TypeID { TypeID(index: 1164) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var key: String { get { storage.value(291, "key") } set { storage.put("key", newValue) } }
  package var `operator`: String { get { storage.value(403, "operator") } set { storage.put("operator", newValue) } }
  package var values: [String] { get { storage.value(695, "values") } set { storage.putUnlessZero("values", newValue) } }
}

/// apimachinery.pkg.apis.meta.v1.ObjectMeta
package struct ObjectMeta: View {
  package static var type: TypeID { TypeID(index: 1169) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.putUnlessZero("name", newValue) } }
  package var generateName: String { get { storage.value(227, "generateName") } set { storage.putUnlessZero("generateName", newValue) } }
  package var namespace: String { get { storage.value(365, "namespace") } set { storage.putUnlessZero("namespace", newValue) } }
  package var selfLink: String { get { storage.value(569, "selfLink") } set { storage.putUnlessZero("selfLink", newValue) } }
  package var uid: String { get { storage.value(675, "uid") } set { storage.putUnlessZero("uid", newValue) } }
  package var resourceVersion: String { get { storage.value(521, "resourceVersion") } set { storage.putUnlessZero("resourceVersion", newValue) } }
  package var generation: Int { get { storage.value(228, "generation") } set { storage.putUnlessZero("generation", newValue) } }
  package var creationTimestamp: Timestamp? { get { storage.optional(120, "creationTimestamp") } set { storage.set("creationTimestamp", newValue?.fieldJSON) } }
  package var deletionTimestamp: Timestamp? { get { storage.optional(141, "deletionTimestamp") } set { storage.set("deletionTimestamp", newValue?.fieldJSON) } }
  package var deletionGracePeriodSeconds: Int? { get { storage.optional(140, "deletionGracePeriodSeconds") } set { storage.set("deletionGracePeriodSeconds", newValue?.fieldJSON) } }
  package var labels: FieldMap<String> { get { storage.value(301, "labels") } set { storage.putUnlessZero("labels", newValue) } }
  package var annotations: FieldMap<String> { get { storage.value(28, "annotations") } set { storage.putUnlessZero("annotations", newValue) } }
  package var ownerReferences: [OwnerReference] { get { storage.value(411, "ownerReferences") } set { storage.putUnlessZero("ownerReferences", newValue) } }
  package var finalizers: [String] { get { storage.value(211, "finalizers") } set { storage.putUnlessZero("finalizers", newValue) } }
}

/// apimachinery.pkg.apis.meta.v1.OwnerReference
package struct OwnerReference: View {
  package static var type: TypeID { TypeID(index: 1170) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.put("apiVersion", newValue) } }
  package var kind: String { get { storage.value(295, "kind") } set { storage.put("kind", newValue) } }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var uid: String { get { storage.value(675, "uid") } set { storage.put("uid", newValue) } }
  package var controller: Bool? { get { storage.optional(114, "controller") } set { storage.set("controller", newValue?.fieldJSON) } }
  package var blockOwnerDeletion: Bool? { get { storage.optional(61, "blockOwnerDeletion") } set { storage.set("blockOwnerDeletion", newValue?.fieldJSON) } }
}

/// apimachinery.pkg.apis.meta.v1.Preconditions
package struct Preconditions: View {
  package static var type: TypeID { TypeID(index: 1175) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var uid: String? { get { storage.optional(675, "uid") } set { storage.set("uid", newValue?.fieldJSON) } }
  package var resourceVersion: String? { get { storage.optional(521, "resourceVersion") } set { storage.set("resourceVersion", newValue?.fieldJSON) } }
}
