// Made by scripts/generate-kube-types. Don't change by hand.
// swift-format-ignore-file

package import KubeObject
package import KubeSchema

/// api.coordination.v1.Lease
package struct Lease: ResourceView {
  package static var type: TypeID { TypeID(index: 337) }
  package static let groupVersionKind = GroupVersionKind(group: "coordination.k8s.io", version: "v1", kind: "Lease")
  package static let resource = GroupVersionResource(group: "coordination.k8s.io", version: "v1", resource: "leases")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: LeaseSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
}

/// api.coordination.v1.LeaseSpec
package struct LeaseSpec: View {
  package static var type: TypeID { TypeID(index: 339) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var holderIdentity: String? { get { storage.optional(243, "holderIdentity") } set { storage.set("holderIdentity", newValue?.fieldJSON) } }
  package var leaseDurationSeconds: Int? { get { storage.optional(314, "leaseDurationSeconds") } set { storage.set("leaseDurationSeconds", newValue?.fieldJSON) } }
  package var acquireTime: Timestamp? { get { storage.optional(2, "acquireTime") } set { storage.set("acquireTime", newValue.map { .string($0.microText) }) } }
  package var renewTime: Timestamp? { get { storage.optional(493, "renewTime") } set { storage.set("renewTime", newValue.map { .string($0.microText) }) } }
  package var leaseTransitions: Int? { get { storage.optional(315, "leaseTransitions") } set { storage.set("leaseTransitions", newValue?.fieldJSON) } }
  package var strategy: String? { get { storage.optional(616, "strategy") } set { storage.set("strategy", newValue?.fieldJSON) } }
  package var preferredHolder: String? { get { storage.optional(459, "preferredHolder") } set { storage.set("preferredHolder", newValue?.fieldJSON) } }
}
