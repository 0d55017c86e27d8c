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
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: IPAddressSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
}

/// api.networking.v1.IPAddressSpec
package struct IPAddressSpec: View {
  package static var type: TypeID { TypeID(index: 757) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var parentRef: ParentReference? { get { storage.optional(414, "parentRef") } set { storage.set("parentRef", newValue?.fieldJSON) } }
}

/// api.networking.v1.IPBlock
package struct IPBlock: View {
  package static var type: TypeID { TypeID(index: 758) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var cidr: String { get { storage.value(77, "cidr") } set { storage.put("cidr", newValue) } }
  package var except: [String] { get { storage.value(185, "except") } set { storage.putUnlessZero("except", newValue) } }
}

/// api.networking.v1.NetworkPolicy
package struct NetworkPolicy: ResourceView {
  package static var type: TypeID { TypeID(index: 775) }
  package static let groupVersionKind = GroupVersionKind(group: "networking.k8s.io", version: "v1", kind: "NetworkPolicy")
  package static let resource = GroupVersionResource(group: "networking.k8s.io", version: "v1", resource: "networkpolicies")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: NetworkPolicySpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
}

/// api.networking.v1.NetworkPolicyEgressRule
package struct NetworkPolicyEgressRule: View {
  package static var type: TypeID { TypeID(index: 776) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var ports: [NetworkPolicyPort] { get { storage.value(451, "ports") } set { storage.putUnlessZero("ports", newValue) } }
  package var to: [NetworkPolicyPeer] { get { storage.value(661, "to") } set { storage.putUnlessZero("to", newValue) } }
}

/// api.networking.v1.NetworkPolicyIngressRule
package struct NetworkPolicyIngressRule: View {
  package static var type: TypeID { TypeID(index: 777) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var ports: [NetworkPolicyPort] { get { storage.value(451, "ports") } set { storage.putUnlessZero("ports", newValue) } }
  package var from: [NetworkPolicyPeer] { get { storage.value(219, "from") } set { storage.putUnlessZero("from", newValue) } }
}

/// api.networking.v1.NetworkPolicyPeer
package struct NetworkPolicyPeer: View {
  package static var type: TypeID { TypeID(index: 779) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var podSelector: LabelSelectorSpec? { get { storage.optional(443, "podSelector") } set { storage.set("podSelector", newValue?.fieldJSON) } }
  package var namespaceSelector: LabelSelectorSpec? { get { storage.optional(366, "namespaceSelector") } set { storage.set("namespaceSelector", newValue?.fieldJSON) } }
  package var ipBlock: IPBlock? { get { storage.optional(280, "ipBlock") } set { storage.set("ipBlock", newValue?.fieldJSON) } }
}

/// api.networking.v1.NetworkPolicyPort
package struct NetworkPolicyPort: View {
  package static var type: TypeID { TypeID(index: 780) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var `protocol`: String? { get { storage.optional(471, "protocol") } set { storage.set("protocol", newValue?.fieldJSON) } }
  package var port: IntOrString? { get { storage.optional(449, "port") } set { storage.set("port", newValue?.fieldJSON) } }
  package var endPort: Int? { get { storage.optional(172, "endPort") } set { storage.set("endPort", newValue?.fieldJSON) } }
}

/// api.networking.v1.NetworkPolicySpec
package struct NetworkPolicySpec: View {
  package static var type: TypeID { TypeID(index: 781) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var podSelector: LabelSelectorSpec { get { storage.value(443, "podSelector") } set { storage.put("podSelector", newValue) } }
  package var ingress: [NetworkPolicyIngressRule] { get { storage.value(268, "ingress") } set { storage.putUnlessZero("ingress", newValue) } }
  package var egress: [NetworkPolicyEgressRule] { get { storage.value(169, "egress") } set { storage.putUnlessZero("egress", newValue) } }
  package var policyTypes: [String] { get { storage.value(447, "policyTypes") } set { storage.putUnlessZero("policyTypes", newValue) } }
}

/// api.networking.v1.ParentReference
package struct ParentReference: View {
  package static var type: TypeID { TypeID(index: 782) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var group: String { get { storage.value(235, "group") } set { storage.putUnlessZero("group", newValue) } }
  package var resource: String { get { storage.value(510, "resource") } set { storage.put("resource", newValue) } }
  package var namespace: String { get { storage.value(365, "namespace") } set { storage.putUnlessZero("namespace", newValue) } }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
}

/// api.networking.v1.ServiceCIDR
package struct ServiceCIDR: ResourceView {
  package static var type: TypeID { TypeID(index: 784) }
  package static let groupVersionKind = GroupVersionKind(group: "networking.k8s.io", version: "v1", kind: "ServiceCIDR")
  package static let resource = GroupVersionResource(group: "networking.k8s.io", version: "v1", resource: "servicecidrs")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: ServiceCIDRSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: ServiceCIDRStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.networking.v1.ServiceCIDRSpec
package struct ServiceCIDRSpec: View {
  package static var type: TypeID { TypeID(index: 786) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var cidrs: [String] { get { storage.value(78, "cidrs") } set { storage.putUnlessZero("cidrs", newValue) } }
}

/// api.networking.v1.ServiceCIDRStatus
package struct ServiceCIDRStatus: View {
  package static var type: TypeID { TypeID(index: 787) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var conditions: [Condition] { get { storage.value(97, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
}
