// Made by scripts/generate-kube-types. Don't change by hand.
// swift-format-ignore-file

package import KubeObject
package import KubeSchema

/// api.authentication.v1.BoundObjectReference
package struct BoundObjectReference: View {
  package static var type: TypeID { TypeID(index: 204) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(252, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(24, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var name: String { get { storage.value(316, "name") } set { storage.putUnlessZero("name", newValue) } }
  package var uid: String { get { storage.value(600, "uid") } set { storage.putUnlessZero("uid", newValue) } }
}

/// api.authentication.v1.TokenRequest
package struct TokenRequest: KindView {
  package static var type: TypeID { TypeID(index: 207) }
  package static let groupVersionKind = GroupVersionKind(group: "authentication.k8s.io", version: "v1", kind: "TokenRequest")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(252, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(24, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(302, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: TokenRequestSpec { get { storage.value(526, "spec") } set { storage.put("spec", newValue) } }
  package var status: TokenRequestStatus { get { storage.value(536, "status") } set { storage.put("status", newValue) } }
}

/// api.authentication.v1.TokenRequestSpec
package struct TokenRequestSpec: View {
  package static var type: TypeID { TypeID(index: 208) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var audiences: [String] { get { storage.value(36, "audiences") } set { storage.putUnlessZero("audiences", newValue) } }
  package var expirationSeconds: Int? { get { storage.optional(157, "expirationSeconds") } set { storage.set("expirationSeconds", newValue?.fieldJSON) } }
  package var boundObjectRef: BoundObjectReference? { get { storage.optional(50, "boundObjectRef") } set { storage.set("boundObjectRef", newValue?.fieldJSON) } }
}

/// api.authentication.v1.TokenRequestStatus
package struct TokenRequestStatus: View {
  package static var type: TypeID { TypeID(index: 209) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var token: String { get { storage.value(588, "token") } set { storage.put("token", newValue) } }
  package var expirationTimestamp: Timestamp? { get { storage.optional(158, "expirationTimestamp") } set { storage.set("expirationTimestamp", newValue?.fieldJSON) } }
}
