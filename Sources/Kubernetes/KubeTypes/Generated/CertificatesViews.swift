// Made by scripts/generate-kube-types. Don't change by hand.
// swift-format-ignore-file

package import KubeObject
package import KubeSchema

/// api.certificates.v1.CertificateSigningRequest
package struct CertificateSigningRequest: ResourceView {
  package static var type: TypeID { TypeID(index: 317) }
  package static let groupVersionKind = GroupVersionKind(group: "certificates.k8s.io", version: "v1", kind: "CertificateSigningRequest")
  package static let resource = GroupVersionResource(group: "certificates.k8s.io", version: "v1", resource: "certificatesigningrequests")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(293, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(345, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: CertificateSigningRequestSpec { get { storage.value(584, "spec") } set { storage.put("spec", newValue) } }
  package var status: CertificateSigningRequestStatus { get { storage.value(594, "status") } set { storage.put("status", newValue) } }
}

/// api.certificates.v1.CertificateSigningRequestCondition
package struct CertificateSigningRequestCondition: View {
  package static var type: TypeID { TypeID(index: 318) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(663, "type") } set { storage.put("type", newValue) } }
  package var status: ConditionStatus { get { storage.value(594, "status") } set { storage.put("status", newValue) } }
  package var reason: String { get { storage.value(477, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var message: String { get { storage.value(344, "message") } set { storage.putUnlessZero("message", newValue) } }
  package var lastUpdateTime: Timestamp? { get { storage.optional(311, "lastUpdateTime") } set { storage.set("lastUpdateTime", newValue?.fieldJSON) } }
  package var lastTransitionTime: Timestamp? { get { storage.optional(310, "lastTransitionTime") } set { storage.set("lastTransitionTime", newValue?.fieldJSON) } }
}

/// api.certificates.v1.CertificateSigningRequestSpec
package struct CertificateSigningRequestSpec: View {
  package static var type: TypeID { TypeID(index: 320) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var request: Base64Data { get { storage.value(489, "request") } set { storage.put("request", newValue) } }
  package var signerName: String { get { storage.value(578, "signerName") } set { storage.put("signerName", newValue) } }
  package var expirationSeconds: Int? { get { storage.optional(188, "expirationSeconds") } set { storage.set("expirationSeconds", newValue?.fieldJSON) } }
  package var usages: [String] { get { storage.value(673, "usages") } set { storage.putUnlessZero("usages", newValue) } }
  package var username: String { get { storage.value(678, "username") } set { storage.putUnlessZero("username", newValue) } }
  package var uid: String { get { storage.value(664, "uid") } set { storage.putUnlessZero("uid", newValue) } }
  package var groups: [String] { get { storage.value(234, "groups") } set { storage.putUnlessZero("groups", newValue) } }
  package var extra: FieldMap<[String]> { get { storage.value(198, "extra") } set { storage.putUnlessZero("extra", newValue) } }
}

/// api.certificates.v1.CertificateSigningRequestStatus
package struct CertificateSigningRequestStatus: View {
  package static var type: TypeID { TypeID(index: 321) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var conditions: [CertificateSigningRequestCondition] { get { storage.value(95, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
  package var certificate: Base64Data { get { storage.value(71, "certificate") } set { storage.putUnlessZero("certificate", newValue) } }
}

/// api.certificates.v1beta1.ClusterTrustBundle
package struct ClusterTrustBundle: ResourceView {
  package static var type: TypeID { TypeID(index: 330) }
  package static let groupVersionKind = GroupVersionKind(group: "certificates.k8s.io", version: "v1beta1", kind: "ClusterTrustBundle")
  package static let resource = GroupVersionResource(group: "certificates.k8s.io", version: "v1beta1", resource: "clustertrustbundles")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(293, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(345, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: ClusterTrustBundleSpec { get { storage.value(584, "spec") } set { storage.put("spec", newValue) } }
}

/// api.certificates.v1beta1.ClusterTrustBundleSpec
package struct ClusterTrustBundleSpec: View {
  package static var type: TypeID { TypeID(index: 332) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var signerName: String { get { storage.value(578, "signerName") } set { storage.putUnlessZero("signerName", newValue) } }
  package var trustBundle: String { get { storage.value(660, "trustBundle") } set { storage.put("trustBundle", newValue) } }
}
