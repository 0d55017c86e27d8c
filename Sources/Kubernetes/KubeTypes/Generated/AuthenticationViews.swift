// Made by scripts/generate-kube-types. Don't change by hand.
// swift-format-ignore-file

package import KubeObject
package import KubeSchema

/// api.authentication.v1.BoundObjectReference
package struct BoundObjectReference: View {
  package static var type: TypeID { TypeID(index: 204) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var name: String { get { storage.value(362, "name") } set { storage.putUnlessZero("name", newValue) } }
  package var uid: String { get { storage.value(675, "uid") } set { storage.putUnlessZero("uid", newValue) } }
}

/// api.authentication.v1.TokenRequest
package struct TokenRequest: KindView {
  package static var type: TypeID { TypeID(index: 207) }
  package static let groupVersionKind = GroupVersionKind(group: "authentication.k8s.io", version: "v1", kind: "TokenRequest")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: TokenRequestSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: TokenRequestStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.authentication.v1.TokenRequestSpec
package struct TokenRequestSpec: View {
  package static var type: TypeID { TypeID(index: 208) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var audiences: [String] { get { storage.value(44, "audiences") } set { storage.putUnlessZero("audiences", newValue) } }
  package var expirationSeconds: Int? { get { storage.optional(190, "expirationSeconds") } set { storage.set("expirationSeconds", newValue?.fieldJSON) } }
  package var boundObjectRef: BoundObjectReference? { get { storage.optional(65, "boundObjectRef") } set { storage.set("boundObjectRef", newValue?.fieldJSON) } }
}

/// api.authentication.v1.TokenRequestStatus
package struct TokenRequestStatus: View {
  package static var type: TypeID { TypeID(index: 209) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var token: String { get { storage.value(662, "token") } set { storage.put("token", newValue) } }
  package var expirationTimestamp: Timestamp? { get { storage.optional(191, "expirationTimestamp") } set { storage.set("expirationTimestamp", newValue?.fieldJSON) } }
}

/// api.authentication.v1.TokenReview
package struct TokenReview: ResourceView {
  package static var type: TypeID { TypeID(index: 210) }
  package static let groupVersionKind = GroupVersionKind(group: "authentication.k8s.io", version: "v1", kind: "TokenReview")
  package static let resource = GroupVersionResource(group: "authentication.k8s.io", version: "v1", resource: "tokenreviews")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: TokenReviewSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: TokenReviewStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.authentication.v1.TokenReviewSpec
package struct TokenReviewSpec: View {
  package static var type: TypeID { TypeID(index: 211) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var token: String { get { storage.value(662, "token") } set { storage.put("token", newValue) } }
  package var audiences: [String] { get { storage.value(44, "audiences") } set { storage.putUnlessZero("audiences", newValue) } }
}

/// api.authentication.v1.TokenReviewStatus
package struct TokenReviewStatus: View {
  package static var type: TypeID { TypeID(index: 212) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var authenticated: Bool { get { storage.value(45, "authenticated") } set { storage.putUnlessZero("authenticated", newValue) } }
  package var user: UserInfo { get { storage.value(687, "user") } set { storage.put("user", newValue) } }
  package var audiences: [String] { get { storage.value(44, "audiences") } set { storage.putUnlessZero("audiences", newValue) } }
  package var error: String { get { storage.value(180, "error") } set { storage.putUnlessZero("error", newValue) } }
}

/// api.authentication.v1.UserInfo
package struct UserInfo: View {
  package static var type: TypeID { TypeID(index: 213) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var username: String { get { storage.value(690, "username") } set { storage.putUnlessZero("username", newValue) } }
  package var uid: String { get { storage.value(675, "uid") } set { storage.putUnlessZero("uid", newValue) } }
  package var groups: [String] { get { storage.value(236, "groups") } set { storage.putUnlessZero("groups", newValue) } }
  package var extra: FieldMap<[String]> { get { storage.value(200, "extra") } set { storage.putUnlessZero("extra", newValue) } }
}
