// Made by scripts/generate-kube-types. Don't change by hand.
// swift-format-ignore-file

package import KubeSchema

/// api.authorization.v1.FieldSelectorAttributes
package struct FieldSelectorAttributes: View {
  package static var type: TypeID { TypeID(index: 222) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var rawSelector: String { get { storage.value(469, "rawSelector") } set { storage.putUnlessZero("rawSelector", newValue) } }
  package var requirements: [FieldSelectorRequirement] { get { storage.value(496, "requirements") } set { storage.putUnlessZero("requirements", newValue) } }
}

/// api.authorization.v1.LabelSelectorAttributes
package struct LabelSelectorAttributes: View {
  package static var type: TypeID { TypeID(index: 223) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var rawSelector: String { get { storage.value(469, "rawSelector") } set { storage.putUnlessZero("rawSelector", newValue) } }
  package var requirements: [LabelSelectorRequirement] { get { storage.value(496, "requirements") } set { storage.putUnlessZero("requirements", newValue) } }
}

/// api.authorization.v1.NonResourceAttributes
package struct NonResourceAttributes: View {
  package static var type: TypeID { TypeID(index: 225) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var path: String { get { storage.value(411, "path") } set { storage.putUnlessZero("path", newValue) } }
  package var verb: String { get { storage.value(684, "verb") } set { storage.putUnlessZero("verb", newValue) } }
}

/// api.authorization.v1.ResourceAttributes
package struct ResourceAttributes: View {
  package static var type: TypeID { TypeID(index: 227) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var namespace: String { get { storage.value(363, "namespace") } set { storage.putUnlessZero("namespace", newValue) } }
  package var verb: String { get { storage.value(684, "verb") } set { storage.putUnlessZero("verb", newValue) } }
  package var group: String { get { storage.value(233, "group") } set { storage.putUnlessZero("group", newValue) } }
  package var version: String { get { storage.value(686, "version") } set { storage.putUnlessZero("version", newValue) } }
  package var resource: String { get { storage.value(501, "resource") } set { storage.putUnlessZero("resource", newValue) } }
  package var subresource: String { get { storage.value(614, "subresource") } set { storage.putUnlessZero("subresource", newValue) } }
  package var name: String { get { storage.value(360, "name") } set { storage.putUnlessZero("name", newValue) } }
  package var fieldSelector: FieldSelectorAttributes? { get { storage.optional(207, "fieldSelector") } set { storage.set("fieldSelector", newValue?.fieldJSON) } }
  package var labelSelector: LabelSelectorAttributes? { get { storage.optional(298, "labelSelector") } set { storage.set("labelSelector", newValue?.fieldJSON) } }
}

/// api.authorization.v1.SubjectAccessReview
package struct SubjectAccessReview: ResourceView {
  package static var type: TypeID { TypeID(index: 233) }
  package static let groupVersionKind = GroupVersionKind(group: "authorization.k8s.io", version: "v1", kind: "SubjectAccessReview")
  package static let resource = GroupVersionResource(group: "authorization.k8s.io", version: "v1", resource: "subjectaccessreviews")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(293, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(345, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: SubjectAccessReviewSpec { get { storage.value(584, "spec") } set { storage.put("spec", newValue) } }
  package var status: SubjectAccessReviewStatus { get { storage.value(594, "status") } set { storage.put("status", newValue) } }
}

/// api.authorization.v1.SubjectAccessReviewSpec
package struct SubjectAccessReviewSpec: View {
  package static var type: TypeID { TypeID(index: 234) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var resourceAttributes: ResourceAttributes? { get { storage.optional(502, "resourceAttributes") } set { storage.set("resourceAttributes", newValue?.fieldJSON) } }
  package var nonResourceAttributes: NonResourceAttributes? { get { storage.optional(385, "nonResourceAttributes") } set { storage.set("nonResourceAttributes", newValue?.fieldJSON) } }
  package var user: String { get { storage.value(675, "user") } set { storage.putUnlessZero("user", newValue) } }
  package var groups: [String] { get { storage.value(234, "groups") } set { storage.putUnlessZero("groups", newValue) } }
  package var extra: FieldMap<[String]> { get { storage.value(198, "extra") } set { storage.putUnlessZero("extra", newValue) } }
  package var uid: String { get { storage.value(664, "uid") } set { storage.putUnlessZero("uid", newValue) } }
}

/// api.authorization.v1.SubjectAccessReviewStatus
package struct SubjectAccessReviewStatus: View {
  package static var type: TypeID { TypeID(index: 235) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var allowed: Bool { get { storage.value(26, "allowed") } set { storage.put("allowed", newValue) } }
  package var denied: Bool { get { storage.value(140, "denied") } set { storage.putUnlessZero("denied", newValue) } }
  package var reason: String { get { storage.value(477, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var evaluationError: String { get { storage.value(180, "evaluationError") } set { storage.putUnlessZero("evaluationError", newValue) } }
}
