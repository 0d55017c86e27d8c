// Made by scripts/generate-kube-types. Don't change by hand.
// swift-format-ignore-file

package import KubeSchema

/// api.discovery.v1.Endpoint
package struct Endpoint: View {
  package static var type: TypeID { TypeID(index: 590) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var addresses: [String] { get { storage.value(9, "addresses") } set { storage.put("addresses", newValue) } }
  package var conditions: EndpointConditions { get { storage.value(97, "conditions") } set { storage.put("conditions", newValue) } }
  package var hostname: String? { get { storage.optional(255, "hostname") } set { storage.set("hostname", newValue?.fieldJSON) } }
  package var targetRef: ObjectReference? { get { storage.optional(645, "targetRef") } set { storage.set("targetRef", newValue?.fieldJSON) } }
  package var deprecatedTopology: FieldMap<String> { get { storage.value(143, "deprecatedTopology") } set { storage.putUnlessZero("deprecatedTopology", newValue) } }
  package var nodeName: String? { get { storage.optional(378, "nodeName") } set { storage.set("nodeName", newValue?.fieldJSON) } }
  package var zone: String? { get { storage.optional(728, "zone") } set { storage.set("zone", newValue?.fieldJSON) } }
  package var hints: EndpointHints? { get { storage.optional(242, "hints") } set { storage.set("hints", newValue?.fieldJSON) } }
}

/// api.discovery.v1.EndpointConditions
package struct EndpointConditions: View {
  package static var type: TypeID { TypeID(index: 591) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var ready: Bool? { get { storage.optional(484, "ready") } set { storage.set("ready", newValue?.fieldJSON) } }
  package var serving: Bool? { get { storage.optional(579, "serving") } set { storage.set("serving", newValue?.fieldJSON) } }
  package var terminating: Bool? { get { storage.optional(652, "terminating") } set { storage.set("terminating", newValue?.fieldJSON) } }
}

/// api.discovery.v1.EndpointHints
package struct EndpointHints: View {
  package static var type: TypeID { TypeID(index: 592) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var forZones: [ForZone] { get { storage.value(218, "forZones") } set { storage.putUnlessZero("forZones", newValue) } }
  package var forNodes: [ForNode] { get { storage.value(217, "forNodes") } set { storage.putUnlessZero("forNodes", newValue) } }
}

/// api.discovery.v1.EndpointPort
package struct EndpointSlicePort: View {
  package static var type: TypeID { TypeID(index: 593) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String? { get { storage.optional(362, "name") } set { storage.set("name", newValue?.fieldJSON) } }
  package var `protocol`: String? { get { storage.optional(471, "protocol") } set { storage.set("protocol", newValue?.fieldJSON) } }
  package var port: Int? { get { storage.optional(449, "port") } set { storage.set("port", newValue?.fieldJSON) } }
  package var appProtocol: String? { get { storage.optional(33, "appProtocol") } set { storage.set("appProtocol", newValue?.fieldJSON) } }
}

/// api.discovery.v1.EndpointSlice
package struct EndpointSlice: ResourceView {
  package static var type: TypeID { TypeID(index: 594) }
  package static let groupVersionKind = GroupVersionKind(group: "discovery.k8s.io", version: "v1", kind: "EndpointSlice")
  package static let resource = GroupVersionResource(group: "discovery.k8s.io", version: "v1", resource: "endpointslices")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var addressType: String { get { storage.value(8, "addressType") } set { storage.put("addressType", newValue) } }
  package var endpoints: [Endpoint] { get { storage.value(173, "endpoints") } set { storage.putUnlessZero("endpoints", newValue) } }
  package var ports: [EndpointSlicePort] { get { storage.value(451, "ports") } set { storage.putUnlessZero("ports", newValue) } }
}

/// api.discovery.v1.ForNode
package struct ForNode: View {
  package static var type: TypeID { TypeID(index: 596) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
}

/// api.discovery.v1.ForZone
package struct ForZone: View {
  package static var type: TypeID { TypeID(index: 597) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
}
