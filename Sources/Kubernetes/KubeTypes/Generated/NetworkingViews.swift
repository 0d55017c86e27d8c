// Made by scripts/generate-kube-types. Don't change by hand.
// swift-format-ignore-file

package import KubeSchema

/// api.networking.v1.IPAddress
package struct IPAddressObject: ResourceView {
  package static var type: TypeID { TypeID(index: 755) }
  package static let groupVersionKind = GroupVersionKind(group: "networking.k8s.io", version: "v1", kind: "IPAddress")
  package static let resource = GroupVersionResource(group: "networking.k8s.io", version: "v1", resource: "ipaddresses")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(253, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(24, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(303, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: IPAddressSpec { get { storage.value(528, "spec") } set { storage.put("spec", newValue) } }
}

/// api.networking.v1.IPAddressSpec
package struct IPAddressSpec: View {
  package static var type: TypeID { TypeID(index: 757) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var parentRef: ParentReference? { get { storage.optional(363, "parentRef") } set { storage.set("parentRef", newValue?.fieldJSON) } }
}

/// api.networking.v1.ParentReference
package struct ParentReference: View {
  package static var type: TypeID { TypeID(index: 782) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var group: String { get { storage.value(199, "group") } set { storage.putUnlessZero("group", newValue) } }
  package var resource: String { get { storage.value(450, "resource") } set { storage.put("resource", newValue) } }
  package var namespace: String { get { storage.value(320, "namespace") } set { storage.putUnlessZero("namespace", newValue) } }
  package var name: String { get { storage.value(317, "name") } set { storage.put("name", newValue) } }
}

/// api.networking.v1.ServiceCIDR
package struct ServiceCIDR: ResourceView {
  package static var type: TypeID { TypeID(index: 784) }
  package static let groupVersionKind = GroupVersionKind(group: "networking.k8s.io", version: "v1", kind: "ServiceCIDR")
  package static let resource = GroupVersionResource(group: "networking.k8s.io", version: "v1", resource: "servicecidrs")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(253, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(24, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(303, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: ServiceCIDRSpec { get { storage.value(528, "spec") } set { storage.put("spec", newValue) } }
  package var status: ServiceCIDRStatus { get { storage.value(538, "status") } set { storage.put("status", newValue) } }
}

/// api.networking.v1.ServiceCIDRSpec
package struct ServiceCIDRSpec: View {
  package static var type: TypeID { TypeID(index: 786) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var cidrs: [String] { get { storage.value(60, "cidrs") } set { storage.putUnlessZero("cidrs", newValue) } }
}

/// api.networking.v1.ServiceCIDRStatus
package struct ServiceCIDRStatus: View {
  package static var type: TypeID { TypeID(index: 787) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var conditions: [Condition] { get { storage.value(79, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
}
