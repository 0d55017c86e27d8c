// Made by scripts/generate-kube-types. Don't change by hand.
// swift-format-ignore-file

package import KubeSchema

/// api.authorization.v1.FieldSelectorAttributes
package struct FieldSelectorAttributes: View {
  package static var type: TypeID { TypeID(index: 222) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var rawSelector: String { get { storage.value(478, "rawSelector") } set { storage.putUnlessZero("rawSelector", newValue) } }
  package var requirements: [FieldSelectorRequirement] { get { storage.value(505, "requirements") } set { storage.putUnlessZero("requirements", newValue) } }
}

/// api.authorization.v1.LabelSelectorAttributes
package struct LabelSelectorAttributes: View {
  package static var type: TypeID { TypeID(index: 223) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var rawSelector: String { get { storage.value(478, "rawSelector") } set { storage.putUnlessZero("rawSelector", newValue) } }
  package var requirements: [LabelSelectorRequirement] { get { storage.value(505, "requirements") } set { storage.putUnlessZero("requirements", newValue) } }
}

/// api.authorization.v1.NonResourceAttributes
package struct NonResourceAttributes: View {
  package static var type: TypeID { TypeID(index: 225) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var path: String { get { storage.value(416, "path") } set { storage.putUnlessZero("path", newValue) } }
  package var verb: String { get { storage.value(696, "verb") } set { storage.putUnlessZero("verb", newValue) } }
}

/// api.authorization.v1.ResourceAttributes
package struct ResourceAttributes: View {
  package static var type: TypeID { TypeID(index: 227) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var namespace: String { get { storage.value(365, "namespace") } set { storage.putUnlessZero("namespace", newValue) } }
  package var verb: String { get { storage.value(696, "verb") } set { storage.putUnlessZero("verb", newValue) } }
  package var group: String { get { storage.value(235, "group") } set { storage.putUnlessZero("group", newValue) } }
  package var version: String { get { storage.value(698, "version") } set { storage.putUnlessZero("version", newValue) } }
  package var resource: String { get { storage.value(510, "resource") } set { storage.putUnlessZero("resource", newValue) } }
  package var subresource: String { get { storage.value(625, "subresource") } set { storage.putUnlessZero("subresource", newValue) } }
  package var name: String { get { storage.value(362, "name") } set { storage.putUnlessZero("name", newValue) } }
  package var fieldSelector: FieldSelectorAttributes? { get { storage.optional(209, "fieldSelector") } set { storage.set("fieldSelector", newValue?.fieldJSON) } }
  package var labelSelector: LabelSelectorAttributes? { get { storage.optional(300, "labelSelector") } set { storage.set("labelSelector", newValue?.fieldJSON) } }
}

/// api.authorization.v1.SubjectAccessReview
package struct SubjectAccessReview: ResourceView {
  package static var type: TypeID { TypeID(index: 233) }
  package static let groupVersionKind = GroupVersionKind(group: "authorization.k8s.io", version: "v1", kind: "SubjectAccessReview")
  package static let resource = GroupVersionResource(group: "authorization.k8s.io", version: "v1", resource: "subjectaccessreviews")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: SubjectAccessReviewSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: SubjectAccessReviewStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.authorization.v1.SubjectAccessReviewSpec
package struct SubjectAccessReviewSpec: View {
  package static var type: TypeID { TypeID(index: 234) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var resourceAttributes: ResourceAttributes? { get { storage.optional(511, "resourceAttributes") } set { storage.set("resourceAttributes", newValue?.fieldJSON) } }
  package var nonResourceAttributes: NonResourceAttributes? { get { storage.optional(388, "nonResourceAttributes") } set { storage.set("nonResourceAttributes", newValue?.fieldJSON) } }
  package var user: String { get { storage.value(687, "user") } set { storage.putUnlessZero("user", newValue) } }
  package var groups: [String] { get { storage.value(236, "groups") } set { storage.putUnlessZero("groups", newValue) } }
  package var extra: FieldMap<[String]> { get { storage.value(200, "extra") } set { storage.putUnlessZero("extra", newValue) } }
  package var uid: String { get { storage.value(675, "uid") } set { storage.putUnlessZero("uid", newValue) } }
}

/// api.authorization.v1.SubjectAccessReviewStatus
package struct SubjectAccessReviewStatus: View {
  package static var type: TypeID { TypeID(index: 235) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var allowed: Bool { get { storage.value(26, "allowed") } set { storage.put("allowed", newValue) } }
  package var denied: Bool { get { storage.value(142, "denied") } set { storage.putUnlessZero("denied", newValue) } }
  package var reason: String { get { storage.value(486, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var evaluationError: String { get { storage.value(182, "evaluationError") } set { storage.putUnlessZero("evaluationError", newValue) } }
}
