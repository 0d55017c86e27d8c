// Made by scripts/generate-kube-types. Don't change by hand.
// swift-format-ignore-file

package import KubeObject
package import KubeSchema

/// api.resource.v1.AllocatedDeviceStatus
package struct AllocatedDeviceStatus: View {
  package static var type: TypeID { TypeID(index: 872) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var driver: String { get { storage.value(163, "driver") } set { storage.put("driver", newValue) } }
  package var pool: String { get { storage.value(448, "pool") } set { storage.put("pool", newValue) } }
  package var device: String { get { storage.value(149, "device") } set { storage.put("device", newValue) } }
  package var shareID: String? { get { storage.optional(583, "shareID") } set { storage.set("shareID", newValue?.fieldJSON) } }
  package var conditions: [Condition] { get { storage.value(97, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
  package var data: JSONValue { get { storage.value(131, "data") } set { storage.putUnlessZero("data", newValue) } }
  package var networkData: NetworkDeviceData? { get { storage.optional(368, "networkData") } set { storage.set("networkData", newValue?.fieldJSON) } }
}

/// api.resource.v1.AllocationResult
package struct AllocationResult: View {
  package static var type: TypeID { TypeID(index: 873) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var devices: DeviceAllocationResult { get { storage.value(152, "devices") } set { storage.put("devices", newValue) } }
  package var nodeSelector: NodeSelector? { get { storage.optional(381, "nodeSelector") } set { storage.set("nodeSelector", newValue?.fieldJSON) } }
  package var allocationTimestamp: Timestamp? { get { storage.optional(22, "allocationTimestamp") } set { storage.set("allocationTimestamp", newValue?.fieldJSON) } }
}

/// api.resource.v1.CELDeviceSelector
package struct CELDeviceSelector: View {
  package static var type: TypeID { TypeID(index: 874) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var expression: String { get { storage.value(192, "expression") } set { storage.put("expression", newValue) } }
}

/// api.resource.v1.CapacityRequestPolicy
package struct CapacityRequestPolicy: View {
  package static var type: TypeID { TypeID(index: 875) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var `default`: Quantity? { get { storage.optional(137, "default") } set { storage.set("default", newValue?.fieldJSON) } }
  package var validValues: [Quantity] { get { storage.value(692, "validValues") } set { storage.putUnlessZero("validValues", newValue) } }
  package var validRange: CapacityRequestPolicyRange? { get { storage.optional(691, "validRange") } set { storage.set("validRange", newValue?.fieldJSON) } }
}

/// api.resource.v1.CapacityRequestPolicyRange
package struct CapacityRequestPolicyRange: View {
  package static var type: TypeID { TypeID(index: 876) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var min: Quantity? { get { storage.optional(350, "min") } set { storage.set("min", newValue?.fieldJSON) } }
  package var max: Quantity? { get { storage.optional(337, "max") } set { storage.set("max", newValue?.fieldJSON) } }
  package var step: Quantity? { get { storage.optional(607, "step") } set { storage.set("step", newValue?.fieldJSON) } }
}

/// api.resource.v1.CapacityRequirements
package struct CapacityRequirements: View {
  package static var type: TypeID { TypeID(index: 877) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var requests: FieldMap<Quantity> { get { storage.value(502, "requests") } set { storage.putUnlessZero("requests", newValue) } }
}

/// api.resource.v1.Counter
package struct DeviceCounter: View {
  package static var type: TypeID { TypeID(index: 878) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var value: Quantity? { get { storage.optional(693, "value") } set { storage.set("value", newValue?.fieldJSON) } }
}

/// api.resource.v1.CounterSet
package struct CounterSet: View {
  package static var type: TypeID { TypeID(index: 879) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var counters: FieldMap<DeviceCounter> { get { storage.value(119, "counters") } set { storage.put("counters", newValue) } }
}

/// api.resource.v1.Device
package struct SliceDevice: View {
  package static var type: TypeID { TypeID(index: 880) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var attributes: FieldMap<DeviceAttribute> { get { storage.value(42, "attributes") } set { storage.putUnlessZero("attributes", newValue) } }
  package var capacity: FieldMap<DeviceCapacity> { get { storage.value(68, "capacity") } set { storage.putUnlessZero("capacity", newValue) } }
  package var consumesCounters: [DeviceCounterConsumption] { get { storage.value(105, "consumesCounters") } set { storage.putUnlessZero("consumesCounters", newValue) } }
  package var nodeName: String? { get { storage.optional(378, "nodeName") } set { storage.set("nodeName", newValue?.fieldJSON) } }
  package var nodeSelector: NodeSelector? { get { storage.optional(381, "nodeSelector") } set { storage.set("nodeSelector", newValue?.fieldJSON) } }
  package var allNodes: Bool? { get { storage.optional(13, "allNodes") } set { storage.set("allNodes", newValue?.fieldJSON) } }
  package var taints: [DeviceTaint] { get { storage.value(640, "taints") } set { storage.putUnlessZero("taints", newValue) } }
  package var bindsToNode: Bool? { get { storage.optional(60, "bindsToNode") } set { storage.set("bindsToNode", newValue?.fieldJSON) } }
  package var bindingConditions: [String] { get { storage.value(58, "bindingConditions") } set { storage.putUnlessZero("bindingConditions", newValue) } }
  package var bindingFailureConditions: [String] { get { storage.value(59, "bindingFailureConditions") } set { storage.putUnlessZero("bindingFailureConditions", newValue) } }
  package var allowMultipleAllocations: Bool? { get { storage.optional(23, "allowMultipleAllocations") } set { storage.set("allowMultipleAllocations", newValue?.fieldJSON) } }
  package var nodeAllocatableResourceMappings: FieldMap<NodeAllocatableResourceMapping> { get { storage.value(373, "nodeAllocatableResourceMappings") } set { storage.putUnlessZero("nodeAllocatableResourceMappings", newValue) } }
}

/// api.resource.v1.DeviceAllocationConfiguration
package struct DeviceAllocationConfiguration: View {
  package static var type: TypeID { TypeID(index: 881) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var source: String { get { storage.value(592, "source") } set { storage.put("source", newValue) } }
  package var requests: [String] { get { storage.value(502, "requests") } set { storage.putUnlessZero("requests", newValue) } }
  package var opaque: OpaqueDeviceConfiguration? { get { storage.optional(401, "opaque") } set { storage.set("opaque", newValue?.fieldJSON) } }
}

/// api.resource.v1.DeviceAllocationResult
package struct DeviceAllocationResult: View {
  package static var type: TypeID { TypeID(index: 882) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var results: [DeviceRequestAllocationResult] { get { storage.value(526, "results") } set { storage.putUnlessZero("results", newValue) } }
  package var config: [DeviceAllocationConfiguration] { get { storage.value(98, "config") } set { storage.putUnlessZero("config", newValue) } }
}

/// api.resource.v1.DeviceAttribute
package struct DeviceAttribute: View {
  package static var type: TypeID { TypeID(index: 883) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var int: Int? { get { storage.optional(274, "int") } set { storage.set("int", newValue?.fieldJSON) } }
  package var bool: Bool? { get { storage.optional(62, "bool") } set { storage.set("bool", newValue?.fieldJSON) } }
  package var string: String? { get { storage.optional(617, "string") } set { storage.set("string", newValue?.fieldJSON) } }
  package var version: String? { get { storage.optional(698, "version") } set { storage.set("version", newValue?.fieldJSON) } }
  package var ints: [Int] { get { storage.value(277, "ints") } set { storage.putUnlessZero("ints", newValue) } }
  package var bools: [Bool] { get { storage.value(63, "bools") } set { storage.putUnlessZero("bools", newValue) } }
  package var strings: [String] { get { storage.value(619, "strings") } set { storage.putUnlessZero("strings", newValue) } }
  package var versions: [String] { get { storage.value(699, "versions") } set { storage.putUnlessZero("versions", newValue) } }
}

/// api.resource.v1.DeviceCapacity
package struct DeviceCapacity: View {
  package static var type: TypeID { TypeID(index: 884) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var value: Quantity? { get { storage.optional(693, "value") } set { storage.set("value", newValue?.fieldJSON) } }
  package var requestPolicy: CapacityRequestPolicy? { get { storage.optional(501, "requestPolicy") } set { storage.set("requestPolicy", newValue?.fieldJSON) } }
}

/// api.resource.v1.DeviceClaim
package struct DeviceClaim: View {
  package static var type: TypeID { TypeID(index: 885) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var requests: [ClaimRequest] { get { storage.value(502, "requests") } set { storage.putUnlessZero("requests", newValue) } }
  package var constraints: [DeviceConstraint] { get { storage.value(103, "constraints") } set { storage.putUnlessZero("constraints", newValue) } }
  package var config: [DeviceClaimConfiguration] { get { storage.value(98, "config") } set { storage.putUnlessZero("config", newValue) } }
}

/// api.resource.v1.DeviceClaimConfiguration
package struct DeviceClaimConfiguration: View {
  package static var type: TypeID { TypeID(index: 886) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var requests: [String] { get { storage.value(502, "requests") } set { storage.putUnlessZero("requests", newValue) } }
  package var opaque: OpaqueDeviceConfiguration? { get { storage.optional(401, "opaque") } set { storage.set("opaque", newValue?.fieldJSON) } }
}

/// api.resource.v1.DeviceClass
package struct DeviceClass: ResourceView {
  package static var type: TypeID { TypeID(index: 887) }
  package static let groupVersionKind = GroupVersionKind(group: "resource.k8s.io", version: "v1", kind: "DeviceClass")
  package static let resource = GroupVersionResource(group: "resource.k8s.io", version: "v1", resource: "deviceclasses")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: DeviceClassSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
}

/// api.resource.v1.DeviceClassConfiguration
package struct DeviceClassConfiguration: View {
  package static var type: TypeID { TypeID(index: 888) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var opaque: OpaqueDeviceConfiguration? { get { storage.optional(401, "opaque") } set { storage.set("opaque", newValue?.fieldJSON) } }
}

/// api.resource.v1.DeviceClassSpec
package struct DeviceClassSpec: View {
  package static var type: TypeID { TypeID(index: 890) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var selectors: [DeviceSelector] { get { storage.value(568, "selectors") } set { storage.putUnlessZero("selectors", newValue) } }
  package var config: [DeviceClassConfiguration] { get { storage.value(98, "config") } set { storage.putUnlessZero("config", newValue) } }
  package var extendedResourceName: String? { get { storage.optional(194, "extendedResourceName") } set { storage.set("extendedResourceName", newValue?.fieldJSON) } }
}

/// api.resource.v1.DeviceConstraint
package struct DeviceConstraint: View {
  package static var type: TypeID { TypeID(index: 892) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var requests: [String] { get { storage.value(502, "requests") } set { storage.putUnlessZero("requests", newValue) } }
  package var matchAttribute: String? { get { storage.optional(331, "matchAttribute") } set { storage.set("matchAttribute", newValue?.fieldJSON) } }
  package var distinctAttribute: String? { get { storage.optional(158, "distinctAttribute") } set { storage.set("distinctAttribute", newValue?.fieldJSON) } }
}

/// api.resource.v1.DeviceCounterConsumption
package struct DeviceCounterConsumption: View {
  package static var type: TypeID { TypeID(index: 893) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var counterSet: String { get { storage.value(118, "counterSet") } set { storage.put("counterSet", newValue) } }
  package var counters: FieldMap<DeviceCounter> { get { storage.value(119, "counters") } set { storage.put("counters", newValue) } }
}

/// api.resource.v1.DeviceRequest
package struct ClaimRequest: View {
  package static var type: TypeID { TypeID(index: 894) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var exactly: ExactDeviceRequest? { get { storage.optional(184, "exactly") } set { storage.set("exactly", newValue?.fieldJSON) } }
  package var firstAvailable: [DeviceSubRequest] { get { storage.value(213, "firstAvailable") } set { storage.putUnlessZero("firstAvailable", newValue) } }
}

/// api.resource.v1.DeviceRequestAllocationResult
package struct DeviceRequestAllocationResult: View {
  package static var type: TypeID { TypeID(index: 895) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var request: String { get { storage.value(498, "request") } set { storage.put("request", newValue) } }
  package var driver: String { get { storage.value(163, "driver") } set { storage.put("driver", newValue) } }
  package var pool: String { get { storage.value(448, "pool") } set { storage.put("pool", newValue) } }
  package var device: String { get { storage.value(149, "device") } set { storage.put("device", newValue) } }
  package var adminAccess: Bool? { get { storage.optional(10, "adminAccess") } set { storage.set("adminAccess", newValue?.fieldJSON) } }
  package var tolerations: [DeviceToleration] { get { storage.value(666, "tolerations") } set { storage.putUnlessZero("tolerations", newValue) } }
  package var bindingConditions: [String] { get { storage.value(58, "bindingConditions") } set { storage.putUnlessZero("bindingConditions", newValue) } }
  package var bindingFailureConditions: [String] { get { storage.value(59, "bindingFailureConditions") } set { storage.putUnlessZero("bindingFailureConditions", newValue) } }
  package var shareID: String? { get { storage.optional(583, "shareID") } set { storage.set("shareID", newValue?.fieldJSON) } }
  package var consumedCapacity: FieldMap<Quantity> { get { storage.value(104, "consumedCapacity") } set { storage.putUnlessZero("consumedCapacity", newValue) } }
}

/// api.resource.v1.DeviceSelector
package struct DeviceSelector: View {
  package static var type: TypeID { TypeID(index: 896) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var cel: CELDeviceSelector? { get { storage.optional(70, "cel") } set { storage.set("cel", newValue?.fieldJSON) } }
}

/// api.resource.v1.DeviceSubRequest
package struct DeviceSubRequest: View {
  package static var type: TypeID { TypeID(index: 897) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var deviceClassName: String { get { storage.value(150, "deviceClassName") } set { storage.put("deviceClassName", newValue) } }
  package var selectors: [DeviceSelector] { get { storage.value(568, "selectors") } set { storage.putUnlessZero("selectors", newValue) } }
  package var allocationMode: String { get { storage.value(20, "allocationMode") } set { storage.putUnlessZero("allocationMode", newValue) } }
  package var count: Int { get { storage.value(117, "count") } set { storage.putUnlessZero("count", newValue) } }
  package var tolerations: [DeviceToleration] { get { storage.value(666, "tolerations") } set { storage.putUnlessZero("tolerations", newValue) } }
  package var capacity: CapacityRequirements? { get { storage.optional(68, "capacity") } set { storage.set("capacity", newValue?.fieldJSON) } }
}

/// api.resource.v1.DeviceTaint
package struct DeviceTaint: View {
  package static var type: TypeID { TypeID(index: 898) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var key: String { get { storage.value(291, "key") } set { storage.put("key", newValue) } }
  package var value: String { get { storage.value(693, "value") } set { storage.putUnlessZero("value", newValue) } }
  package var effect: String { get { storage.value(168, "effect") } set { storage.put("effect", newValue) } }
  package var timeAdded: Timestamp? { get { storage.optional(658, "timeAdded") } set { storage.set("timeAdded", newValue?.fieldJSON) } }
}

/// api.resource.v1.DeviceToleration
package struct DeviceToleration: View {
  package static var type: TypeID { TypeID(index: 899) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var key: String { get { storage.value(291, "key") } set { storage.putUnlessZero("key", newValue) } }
  package var `operator`: String { get { storage.value(403, "operator") } set { storage.putUnlessZero("operator", newValue) } }
  package var value: String { get { storage.value(693, "value") } set { storage.putUnlessZero("value", newValue) } }
  package var effect: String { get { storage.value(168, "effect") } set { storage.putUnlessZero("effect", newValue) } }
  package var tolerationSeconds: Int? { get { storage.optional(665, "tolerationSeconds") } set { storage.set("tolerationSeconds", newValue?.fieldJSON) } }
}

/// api.resource.v1.ExactDeviceRequest
package struct ExactDeviceRequest: View {
  package static var type: TypeID { TypeID(index: 900) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var deviceClassName: String { get { storage.value(150, "deviceClassName") } set { storage.put("deviceClassName", newValue) } }
  package var selectors: [DeviceSelector] { get { storage.value(568, "selectors") } set { storage.putUnlessZero("selectors", newValue) } }
  package var allocationMode: String { get { storage.value(20, "allocationMode") } set { storage.putUnlessZero("allocationMode", newValue) } }
  package var count: Int { get { storage.value(117, "count") } set { storage.putUnlessZero("count", newValue) } }
  package var adminAccess: Bool? { get { storage.optional(10, "adminAccess") } set { storage.set("adminAccess", newValue?.fieldJSON) } }
  package var tolerations: [DeviceToleration] { get { storage.value(666, "tolerations") } set { storage.putUnlessZero("tolerations", newValue) } }
  package var capacity: CapacityRequirements? { get { storage.optional(68, "capacity") } set { storage.set("capacity", newValue?.fieldJSON) } }
}

/// api.resource.v1.NetworkDeviceData
package struct NetworkDeviceData: View {
  package static var type: TypeID { TypeID(index: 901) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var interfaceName: String { get { storage.value(275, "interfaceName") } set { storage.putUnlessZero("interfaceName", newValue) } }
  package var ips: [String] { get { storage.value(284, "ips") } set { storage.putUnlessZero("ips", newValue) } }
  package var hardwareAddress: String { get { storage.value(239, "hardwareAddress") } set { storage.putUnlessZero("hardwareAddress", newValue) } }
}

/// api.resource.v1.NodeAllocatableResourceMapping
package struct NodeAllocatableResourceMapping: View {
  package static var type: TypeID { TypeID(index: 902) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var capacityKey: String { get { storage.value(69, "capacityKey") } set { storage.putUnlessZero("capacityKey", newValue) } }
  package var allocationMultiplier: Quantity? { get { storage.optional(21, "allocationMultiplier") } set { storage.set("allocationMultiplier", newValue?.fieldJSON) } }
}

/// api.resource.v1.OpaqueDeviceConfiguration
package struct OpaqueDeviceConfiguration: View {
  package static var type: TypeID { TypeID(index: 903) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var driver: String { get { storage.value(163, "driver") } set { storage.put("driver", newValue) } }
  package var parameters: JSONValue { get { storage.value(413, "parameters") } set { storage.put("parameters", newValue) } }
}

/// api.resource.v1.ResourceClaim
package struct ResourceClaim: ResourceView {
  package static var type: TypeID { TypeID(index: 904) }
  package static let groupVersionKind = GroupVersionKind(group: "resource.k8s.io", version: "v1", kind: "ResourceClaim")
  package static let resource = GroupVersionResource(group: "resource.k8s.io", version: "v1", resource: "resourceclaims")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: ResourceClaimSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: ResourceClaimStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.resource.v1.ResourceClaimConsumerReference
package struct ResourceClaimConsumerReference: View {
  package static var type: TypeID { TypeID(index: 905) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var apiGroup: String { get { storage.value(29, "apiGroup") } set { storage.putUnlessZero("apiGroup", newValue) } }
  package var resource: String { get { storage.value(510, "resource") } set { storage.put("resource", newValue) } }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var uid: String { get { storage.value(675, "uid") } set { storage.put("uid", newValue) } }
}

/// api.resource.v1.ResourceClaimSpec
package struct ResourceClaimSpec: View {
  package static var type: TypeID { TypeID(index: 907) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var devices: DeviceClaim { get { storage.value(152, "devices") } set { storage.put("devices", newValue) } }
}

/// api.resource.v1.ResourceClaimStatus
package struct ResourceClaimStatus: View {
  package static var type: TypeID { TypeID(index: 908) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var allocation: AllocationResult? { get { storage.optional(19, "allocation") } set { storage.set("allocation", newValue?.fieldJSON) } }
  package var reservedFor: [ResourceClaimConsumerReference] { get { storage.value(507, "reservedFor") } set { storage.putUnlessZero("reservedFor", newValue) } }
  package var devices: [AllocatedDeviceStatus] { get { storage.value(152, "devices") } set { storage.putUnlessZero("devices", newValue) } }
}

/// api.resource.v1.ResourceClaimTemplate
package struct ResourceClaimTemplate: ResourceView {
  package static var type: TypeID { TypeID(index: 909) }
  package static let groupVersionKind = GroupVersionKind(group: "resource.k8s.io", version: "v1", kind: "ResourceClaimTemplate")
  package static let resource = GroupVersionResource(group: "resource.k8s.io", version: "v1", resource: "resourceclaimtemplates")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: ResourceClaimTemplateSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
}

/// api.resource.v1.ResourceClaimTemplateSpec
package struct ResourceClaimTemplateSpec: View {
  package static var type: TypeID { TypeID(index: 911) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: ResourceClaimSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
}

/// api.resource.v1.ResourcePool
package struct ResourcePool: View {
  package static var type: TypeID { TypeID(index: 912) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var generation: Int { get { storage.value(228, "generation") } set { storage.put("generation", newValue) } }
  package var resourceSliceCount: Int { get { storage.value(520, "resourceSliceCount") } set { storage.put("resourceSliceCount", newValue) } }
}

/// api.resource.v1.ResourceSlice
package struct ResourceSlice: ResourceView {
  package static var type: TypeID { TypeID(index: 913) }
  package static let groupVersionKind = GroupVersionKind(group: "resource.k8s.io", version: "v1", kind: "ResourceSlice")
  package static let resource = GroupVersionResource(group: "resource.k8s.io", version: "v1", resource: "resourceslices")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: ResourceSliceSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
}

/// api.resource.v1.ResourceSliceSpec
package struct ResourceSliceSpec: View {
  package static var type: TypeID { TypeID(index: 915) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var driver: String { get { storage.value(163, "driver") } set { storage.put("driver", newValue) } }
  package var pool: ResourcePool { get { storage.value(448, "pool") } set { storage.put("pool", newValue) } }
  package var nodeName: String? { get { storage.optional(378, "nodeName") } set { storage.set("nodeName", newValue?.fieldJSON) } }
  package var nodeSelector: NodeSelector? { get { storage.optional(381, "nodeSelector") } set { storage.set("nodeSelector", newValue?.fieldJSON) } }
  package var allNodes: Bool? { get { storage.optional(13, "allNodes") } set { storage.set("allNodes", newValue?.fieldJSON) } }
  package var devices: [SliceDevice] { get { storage.value(152, "devices") } set { storage.putUnlessZero("devices", newValue) } }
  package var perDeviceNodeSelection: Bool? { get { storage.optional(420, "perDeviceNodeSelection") } set { storage.set("perDeviceNodeSelection", newValue?.fieldJSON) } }
  package var sharedCounters: [CounterSet] { get { storage.value(586, "sharedCounters") } set { storage.putUnlessZero("sharedCounters", newValue) } }
}
