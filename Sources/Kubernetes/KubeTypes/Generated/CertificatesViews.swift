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
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: CertificateSigningRequestSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: CertificateSigningRequestStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.certificates.v1.CertificateSigningRequestCondition
package struct CertificateSigningRequestCondition: View {
  package static var type: TypeID { TypeID(index: 318) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var status: ConditionStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
  package var reason: String { get { storage.value(486, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var message: String { get { storage.value(346, "message") } set { storage.putUnlessZero("message", newValue) } }
  package var lastUpdateTime: Timestamp? { get { storage.optional(313, "lastUpdateTime") } set { storage.set("lastUpdateTime", newValue?.fieldJSON) } }
  package var lastTransitionTime: Timestamp? { get { storage.optional(312, "lastTransitionTime") } set { storage.set("lastTransitionTime", newValue?.fieldJSON) } }
}

/// api.certificates.v1.CertificateSigningRequestSpec
package struct CertificateSigningRequestSpec: View {
  package static var type: TypeID { TypeID(index: 320) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var request: Base64Data { get { storage.value(498, "request") } set { storage.put("request", newValue) } }
  package var signerName: String { get { storage.value(588, "signerName") } set { storage.put("signerName", newValue) } }
  package var expirationSeconds: Int? { get { storage.optional(190, "expirationSeconds") } set { storage.set("expirationSeconds", newValue?.fieldJSON) } }
  package var usages: [String] { get { storage.value(685, "usages") } set { storage.putUnlessZero("usages", newValue) } }
  package var username: String { get { storage.value(690, "username") } set { storage.putUnlessZero("username", newValue) } }
  package var uid: String { get { storage.value(675, "uid") } set { storage.putUnlessZero("uid", newValue) } }
  package var groups: [String] { get { storage.value(236, "groups") } set { storage.putUnlessZero("groups", newValue) } }
  package var extra: FieldMap<[String]> { get { storage.value(200, "extra") } set { storage.putUnlessZero("extra", newValue) } }
}

/// api.certificates.v1.CertificateSigningRequestStatus
package struct CertificateSigningRequestStatus: View {
  package static var type: TypeID { TypeID(index: 321) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var conditions: [CertificateSigningRequestCondition] { get { storage.value(97, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
  package var certificate: Base64Data { get { storage.value(72, "certificate") } set { storage.putUnlessZero("certificate", newValue) } }
}

/// api.certificates.v1beta1.ClusterTrustBundle
package struct ClusterTrustBundle: ResourceView {
  package static var type: TypeID { TypeID(index: 330) }
  package static let groupVersionKind = GroupVersionKind(group: "certificates.k8s.io", version: "v1beta1", kind: "ClusterTrustBundle")
  package static let resource = GroupVersionResource(group: "certificates.k8s.io", version: "v1beta1", resource: "clustertrustbundles")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: ClusterTrustBundleSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
}

/// api.certificates.v1beta1.ClusterTrustBundleSpec
package struct ClusterTrustBundleSpec: View {
  package static var type: TypeID { TypeID(index: 332) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var signerName: String { get { storage.value(588, "signerName") } set { storage.putUnlessZero("signerName", newValue) } }
  package var trustBundle: String { get { storage.value(671, "trustBundle") } set { storage.put("trustBundle", newValue) } }
}

/// api.certificates.v1beta1.PodCertificateRequest
package struct PodCertificateRequest: ResourceView {
  package static var type: TypeID { TypeID(index: 333) }
  package static let groupVersionKind = GroupVersionKind(group: "certificates.k8s.io", version: "v1beta1", kind: "PodCertificateRequest")
  package static let resource = GroupVersionResource(group: "certificates.k8s.io", version: "v1beta1", resource: "podcertificaterequests")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: PodCertificateRequestSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: PodCertificateRequestStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.certificates.v1beta1.PodCertificateRequestSpec
package struct PodCertificateRequestSpec: View {
  package static var type: TypeID { TypeID(index: 335) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var signerName: String { get { storage.value(588, "signerName") } set { storage.put("signerName", newValue) } }
  package var podName: String { get { storage.value(441, "podName") } set { storage.put("podName", newValue) } }
  package var podUID: String { get { storage.value(444, "podUID") } set { storage.put("podUID", newValue) } }
  package var serviceAccountName: String { get { storage.value(574, "serviceAccountName") } set { storage.put("serviceAccountName", newValue) } }
  package var serviceAccountUID: String { get { storage.value(577, "serviceAccountUID") } set { storage.put("serviceAccountUID", newValue) } }
  package var nodeName: String { get { storage.value(378, "nodeName") } set { storage.put("nodeName", newValue) } }
  package var nodeUID: String { get { storage.value(386, "nodeUID") } set { storage.put("nodeUID", newValue) } }
  package var maxExpirationSeconds: Int? { get { storage.optional(338, "maxExpirationSeconds") } set { storage.set("maxExpirationSeconds", newValue?.fieldJSON) } }
  package var pkixPublicKey: Base64Data { get { storage.value(428, "pkixPublicKey") } set { storage.putUnlessZero("pkixPublicKey", newValue) } }
  package var proofOfPossession: Base64Data { get { storage.value(468, "proofOfPossession") } set { storage.putUnlessZero("proofOfPossession", newValue) } }
  package var stubPKCS10Request: Base64Data { get { storage.value(620, "stubPKCS10Request") } set { storage.put("stubPKCS10Request", newValue) } }
  package var unverifiedUserAnnotations: FieldMap<String> { get { storage.value(680, "unverifiedUserAnnotations") } set { storage.putUnlessZero("unverifiedUserAnnotations", newValue) } }
}

/// api.certificates.v1beta1.PodCertificateRequestStatus
package struct PodCertificateRequestStatus: View {
  package static var type: TypeID { TypeID(index: 336) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var conditions: [Condition] { get { storage.value(97, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
  package var certificateChain: String { get { storage.value(73, "certificateChain") } set { storage.putUnlessZero("certificateChain", newValue) } }
  package var notBefore: Timestamp? { get { storage.optional(391, "notBefore") } set { storage.set("notBefore", newValue?.fieldJSON) } }
  package var beginRefreshAt: Timestamp? { get { storage.optional(55, "beginRefreshAt") } set { storage.set("beginRefreshAt", newValue?.fieldJSON) } }
  package var notAfter: Timestamp? { get { storage.optional(390, "notAfter") } set { storage.set("notAfter", newValue?.fieldJSON) } }
}
