// Made by scripts/generate-kube-types. Don't change by hand.
// swift-format-ignore-file

package import KubeObject
package import KubeSchema

/// api.storage.v1.CSIDriver
package struct CSIDriver: ResourceView {
  package static var type: TypeID { TypeID(index: 1044) }
  package static let groupVersionKind = GroupVersionKind(group: "storage.k8s.io", version: "v1", kind: "CSIDriver")
  package static let resource = GroupVersionResource(group: "storage.k8s.io", version: "v1", resource: "csidrivers")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: CSIDriverSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
}

/// api.storage.v1.CSIDriverSpec
package struct CSIDriverSpec: View {
  package static var type: TypeID { TypeID(index: 1046) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var attachRequired: Bool? { get { storage.optional(38, "attachRequired") } set { storage.set("attachRequired", newValue?.fieldJSON) } }
  package var podInfoOnMount: Bool? { get { storage.optional(439, "podInfoOnMount") } set { storage.set("podInfoOnMount", newValue?.fieldJSON) } }
  package var volumeLifecycleModes: [String] { get { storage.value(709, "volumeLifecycleModes") } set { storage.putUnlessZero("volumeLifecycleModes", newValue) } }
  package var storageCapacity: Bool? { get { storage.optional(609, "storageCapacity") } set { storage.set("storageCapacity", newValue?.fieldJSON) } }
  package var fsGroupPolicy: String? { get { storage.optional(222, "fsGroupPolicy") } set { storage.set("fsGroupPolicy", newValue?.fieldJSON) } }
  package var tokenRequests: [CSITokenRequest] { get { storage.value(663, "tokenRequests") } set { storage.putUnlessZero("tokenRequests", newValue) } }
  package var requiresRepublish: Bool? { get { storage.optional(506, "requiresRepublish") } set { storage.set("requiresRepublish", newValue?.fieldJSON) } }
  package var seLinuxMount: Bool? { get { storage.optional(553, "seLinuxMount") } set { storage.set("seLinuxMount", newValue?.fieldJSON) } }
  package var nodeAllocatableUpdatePeriodSeconds: Int? { get { storage.optional(374, "nodeAllocatableUpdatePeriodSeconds") } set { storage.set("nodeAllocatableUpdatePeriodSeconds", newValue?.fieldJSON) } }
  package var serviceAccountTokenInSecrets: Bool? { get { storage.optional(576, "serviceAccountTokenInSecrets") } set { storage.set("serviceAccountTokenInSecrets", newValue?.fieldJSON) } }
  package var preventPodSchedulingIfMissing: Bool? { get { storage.optional(461, "preventPodSchedulingIfMissing") } set { storage.set("preventPodSchedulingIfMissing", newValue?.fieldJSON) } }
}

/// api.storage.v1.CSINode
package struct CSINode: ResourceView {
  package static var type: TypeID { TypeID(index: 1047) }
  package static let groupVersionKind = GroupVersionKind(group: "storage.k8s.io", version: "v1", kind: "CSINode")
  package static let resource = GroupVersionResource(group: "storage.k8s.io", version: "v1", resource: "csinodes")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: CSINodeSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
}

/// api.storage.v1.CSINodeDriver
package struct CSINodeDriver: View {
  package static var type: TypeID { TypeID(index: 1048) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var nodeID: String { get { storage.value(376, "nodeID") } set { storage.put("nodeID", newValue) } }
  package var topologyKeys: [String] { get { storage.value(668, "topologyKeys") } set { storage.putUnlessZero("topologyKeys", newValue) } }
  package var allocatable: VolumeNodeResources? { get { storage.optional(14, "allocatable") } set { storage.set("allocatable", newValue?.fieldJSON) } }
}

/// api.storage.v1.CSINodeSpec
package struct CSINodeSpec: View {
  package static var type: TypeID { TypeID(index: 1050) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var drivers: [CSINodeDriver] { get { storage.value(165, "drivers") } set { storage.put("drivers", newValue) } }
}

/// api.storage.v1.CSIStorageCapacity
package struct CSIStorageCapacity: ResourceView {
  package static var type: TypeID { TypeID(index: 1051) }
  package static let groupVersionKind = GroupVersionKind(group: "storage.k8s.io", version: "v1", kind: "CSIStorageCapacity")
  package static let resource = GroupVersionResource(group: "storage.k8s.io", version: "v1", resource: "csistoragecapacities")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var nodeTopology: LabelSelectorSpec? { get { storage.optional(385, "nodeTopology") } set { storage.set("nodeTopology", newValue?.fieldJSON) } }
  package var storageClassName: String { get { storage.value(610, "storageClassName") } set { storage.put("storageClassName", newValue) } }
  package var capacity: Quantity? { get { storage.optional(68, "capacity") } set { storage.set("capacity", newValue?.fieldJSON) } }
  package var maximumVolumeSize: Quantity? { get { storage.optional(344, "maximumVolumeSize") } set { storage.set("maximumVolumeSize", newValue?.fieldJSON) } }
}

/// api.storage.v1.StorageClass
package struct StorageClass: ResourceView {
  package static var type: TypeID { TypeID(index: 1053) }
  package static let groupVersionKind = GroupVersionKind(group: "storage.k8s.io", version: "v1", kind: "StorageClass")
  package static let resource = GroupVersionResource(group: "storage.k8s.io", version: "v1", resource: "storageclasses")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var provisioner: String { get { storage.value(473, "provisioner") } set { storage.put("provisioner", newValue) } }
  package var parameters: FieldMap<String> { get { storage.value(413, "parameters") } set { storage.putUnlessZero("parameters", newValue) } }
  package var reclaimPolicy: String? { get { storage.optional(487, "reclaimPolicy") } set { storage.set("reclaimPolicy", newValue?.fieldJSON) } }
  package var mountOptions: [String] { get { storage.value(359, "mountOptions") } set { storage.putUnlessZero("mountOptions", newValue) } }
  package var allowVolumeExpansion: Bool? { get { storage.optional(25, "allowVolumeExpansion") } set { storage.set("allowVolumeExpansion", newValue?.fieldJSON) } }
  package var volumeBindingMode: String? { get { storage.optional(703, "volumeBindingMode") } set { storage.set("volumeBindingMode", newValue?.fieldJSON) } }
  package var allowedTopologies: [TopologySelectorTerm] { get { storage.value(27, "allowedTopologies") } set { storage.putUnlessZero("allowedTopologies", newValue) } }
}

/// api.storage.v1.TokenRequest
package struct CSITokenRequest: View {
  package static var type: TypeID { TypeID(index: 1055) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var audience: String { get { storage.value(43, "audience") } set { storage.put("audience", newValue) } }
  package var expirationSeconds: Int? { get { storage.optional(190, "expirationSeconds") } set { storage.set("expirationSeconds", newValue?.fieldJSON) } }
}

/// api.storage.v1.VolumeAttachment
package struct VolumeAttachment: ResourceView {
  package static var type: TypeID { TypeID(index: 1056) }
  package static let groupVersionKind = GroupVersionKind(group: "storage.k8s.io", version: "v1", kind: "VolumeAttachment")
  package static let resource = GroupVersionResource(group: "storage.k8s.io", version: "v1", resource: "volumeattachments")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: VolumeAttachmentSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: VolumeAttachmentStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.storage.v1.VolumeAttachmentSource
package struct VolumeAttachmentSource: View {
  package static var type: TypeID { TypeID(index: 1058) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var persistentVolumeName: String? { get { storage.optional(424, "persistentVolumeName") } set { storage.set("persistentVolumeName", newValue?.fieldJSON) } }
  package var inlineVolumeSpec: PersistentVolumeSpec? { get { storage.optional(273, "inlineVolumeSpec") } set { storage.set("inlineVolumeSpec", newValue?.fieldJSON) } }
}

/// api.storage.v1.VolumeAttachmentSpec
package struct VolumeAttachmentSpec: View {
  package static var type: TypeID { TypeID(index: 1059) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var attacher: String { get { storage.value(40, "attacher") } set { storage.put("attacher", newValue) } }
  package var source: VolumeAttachmentSource { get { storage.value(592, "source") } set { storage.put("source", newValue) } }
  package var nodeName: String { get { storage.value(378, "nodeName") } set { storage.put("nodeName", newValue) } }
}

/// api.storage.v1.VolumeAttachmentStatus
package struct VolumeAttachmentStatus: View {
  package static var type: TypeID { TypeID(index: 1060) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var attached: Bool { get { storage.value(39, "attached") } set { storage.put("attached", newValue) } }
  package var attachmentMetadata: FieldMap<String> { get { storage.value(41, "attachmentMetadata") } set { storage.putUnlessZero("attachmentMetadata", newValue) } }
  package var attachError: VolumeError? { get { storage.optional(37, "attachError") } set { storage.set("attachError", newValue?.fieldJSON) } }
  package var detachError: VolumeError? { get { storage.optional(148, "detachError") } set { storage.set("detachError", newValue?.fieldJSON) } }
}

/// api.storage.v1.VolumeAttributesClass
package struct VolumeAttributesClass: ResourceView {
  package static var type: TypeID { TypeID(index: 1061) }
  package static let groupVersionKind = GroupVersionKind(group: "storage.k8s.io", version: "v1", kind: "VolumeAttributesClass")
  package static let resource = GroupVersionResource(group: "storage.k8s.io", version: "v1", resource: "volumeattributesclasses")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var driverName: String { get { storage.value(164, "driverName") } set { storage.put("driverName", newValue) } }
  package var parameters: FieldMap<String> { get { storage.value(413, "parameters") } set { storage.putUnlessZero("parameters", newValue) } }
}

/// api.storage.v1.VolumeError
package struct VolumeError: View {
  package static var type: TypeID { TypeID(index: 1063) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var time: Timestamp? { get { storage.optional(657, "time") } set { storage.set("time", newValue?.fieldJSON) } }
  package var message: String { get { storage.value(346, "message") } set { storage.putUnlessZero("message", newValue) } }
  package var errorCode: Int? { get { storage.optional(181, "errorCode") } set { storage.set("errorCode", newValue?.fieldJSON) } }
}

/// api.storage.v1.VolumeNodeResources
package struct VolumeNodeResources: View {
  package static var type: TypeID { TypeID(index: 1064) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var count: Int? { get { storage.optional(117, "count") } set { storage.set("count", newValue?.fieldJSON) } }
}
