// Made by scripts/generate-kube-types. Don't change by hand.
// swift-format-ignore-file

package import KubeObject
package import KubeSchema

/// api.core.v1.AWSElasticBlockStoreVolumeSource
package struct AWSElasticBlockStoreVolumeSource: View {
  package static var type: TypeID { TypeID(index: 349) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var volumeID: String { get { storage.value(708, "volumeID") } set { storage.put("volumeID", newValue) } }
  package var fsType: String { get { storage.value(223, "fsType") } set { storage.putUnlessZero("fsType", newValue) } }
  package var partition: Int { get { storage.value(415, "partition") } set { storage.putUnlessZero("partition", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
}

/// api.core.v1.Affinity
package struct Affinity: View {
  package static var type: TypeID { TypeID(index: 350) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var nodeAffinity: NodeAffinity? { get { storage.optional(370, "nodeAffinity") } set { storage.set("nodeAffinity", newValue?.fieldJSON) } }
  package var podAffinity: PodAffinity? { get { storage.optional(429, "podAffinity") } set { storage.set("podAffinity", newValue?.fieldJSON) } }
  package var podAntiAffinity: PodAntiAffinity? { get { storage.optional(431, "podAntiAffinity") } set { storage.set("podAntiAffinity", newValue?.fieldJSON) } }
}

/// api.core.v1.AppArmorProfile
package struct AppArmorProfile: View {
  package static var type: TypeID { TypeID(index: 351) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var localhostProfile: String? { get { storage.optional(326, "localhostProfile") } set { storage.set("localhostProfile", newValue?.fieldJSON) } }
}

/// api.core.v1.AttachedVolume
package struct AttachedVolume: View {
  package static var type: TypeID { TypeID(index: 352) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var devicePath: String { get { storage.value(151, "devicePath") } set { storage.put("devicePath", newValue) } }
}

/// api.core.v1.AzureDiskVolumeSource
package struct AzureDiskVolumeSource: View {
  package static var type: TypeID { TypeID(index: 354) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var diskName: String { get { storage.value(154, "diskName") } set { storage.put("diskName", newValue) } }
  package var diskURI: String { get { storage.value(155, "diskURI") } set { storage.put("diskURI", newValue) } }
  package var cachingMode: String? { get { storage.optional(66, "cachingMode") } set { storage.set("cachingMode", newValue?.fieldJSON) } }
  package var fsType: String? { get { storage.optional(223, "fsType") } set { storage.set("fsType", newValue?.fieldJSON) } }
  package var readOnly: Bool? { get { storage.optional(480, "readOnly") } set { storage.set("readOnly", newValue?.fieldJSON) } }
  package var kind: String? { get { storage.optional(295, "kind") } set { storage.set("kind", newValue?.fieldJSON) } }
}

/// api.core.v1.AzureFilePersistentVolumeSource
package struct AzureFilePersistentVolumeSource: View {
  package static var type: TypeID { TypeID(index: 355) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var secretName: String { get { storage.value(561, "secretName") } set { storage.put("secretName", newValue) } }
  package var shareName: String { get { storage.value(584, "shareName") } set { storage.put("shareName", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
  package var secretNamespace: String? { get { storage.optional(562, "secretNamespace") } set { storage.set("secretNamespace", newValue?.fieldJSON) } }
}

/// api.core.v1.AzureFileVolumeSource
package struct AzureFileVolumeSource: View {
  package static var type: TypeID { TypeID(index: 356) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var secretName: String { get { storage.value(561, "secretName") } set { storage.put("secretName", newValue) } }
  package var shareName: String { get { storage.value(584, "shareName") } set { storage.put("shareName", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
}

/// api.core.v1.Binding
package struct Binding: ResourceView {
  package static var type: TypeID { TypeID(index: 357) }
  package static let groupVersionKind = GroupVersionKind(group: "", version: "v1", kind: "Binding")
  package static let resource = GroupVersionResource(group: "", version: "v1", resource: "bindings")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var target: ObjectReference { get { storage.value(641, "target") } set { storage.put("target", newValue) } }
}

/// api.core.v1.CSIPersistentVolumeSource
package struct CSIPersistentVolumeSource: View {
  package static var type: TypeID { TypeID(index: 358) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var driver: String { get { storage.value(163, "driver") } set { storage.put("driver", newValue) } }
  package var volumeHandle: String { get { storage.value(707, "volumeHandle") } set { storage.put("volumeHandle", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
  package var fsType: String { get { storage.value(223, "fsType") } set { storage.putUnlessZero("fsType", newValue) } }
  package var volumeAttributes: FieldMap<String> { get { storage.value(701, "volumeAttributes") } set { storage.putUnlessZero("volumeAttributes", newValue) } }
  package var controllerPublishSecretRef: SecretReference? { get { storage.optional(116, "controllerPublishSecretRef") } set { storage.set("controllerPublishSecretRef", newValue?.fieldJSON) } }
  package var nodeStageSecretRef: SecretReference? { get { storage.optional(383, "nodeStageSecretRef") } set { storage.set("nodeStageSecretRef", newValue?.fieldJSON) } }
  package var nodePublishSecretRef: SecretReference? { get { storage.optional(380, "nodePublishSecretRef") } set { storage.set("nodePublishSecretRef", newValue?.fieldJSON) } }
  package var controllerExpandSecretRef: SecretReference? { get { storage.optional(115, "controllerExpandSecretRef") } set { storage.set("controllerExpandSecretRef", newValue?.fieldJSON) } }
  package var nodeExpandSecretRef: SecretReference? { get { storage.optional(375, "nodeExpandSecretRef") } set { storage.set("nodeExpandSecretRef", newValue?.fieldJSON) } }
}

/// api.core.v1.CSIVolumeSource
package struct CSIVolumeSource: View {
  package static var type: TypeID { TypeID(index: 359) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var driver: String { get { storage.value(163, "driver") } set { storage.put("driver", newValue) } }
  package var readOnly: Bool? { get { storage.optional(480, "readOnly") } set { storage.set("readOnly", newValue?.fieldJSON) } }
  package var fsType: String? { get { storage.optional(223, "fsType") } set { storage.set("fsType", newValue?.fieldJSON) } }
  package var volumeAttributes: FieldMap<String> { get { storage.value(701, "volumeAttributes") } set { storage.putUnlessZero("volumeAttributes", newValue) } }
  package var nodePublishSecretRef: LocalObjectReference? { get { storage.optional(380, "nodePublishSecretRef") } set { storage.set("nodePublishSecretRef", newValue?.fieldJSON) } }
}

/// api.core.v1.Capabilities
package struct Capabilities: View {
  package static var type: TypeID { TypeID(index: 360) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var add: [String] { get { storage.value(6, "add") } set { storage.putUnlessZero("add", newValue) } }
  package var drop: [String] { get { storage.value(166, "drop") } set { storage.putUnlessZero("drop", newValue) } }
}

/// api.core.v1.CephFSPersistentVolumeSource
package struct CephFSPersistentVolumeSource: View {
  package static var type: TypeID { TypeID(index: 361) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var monitors: [String] { get { storage.value(358, "monitors") } set { storage.put("monitors", newValue) } }
  package var path: String { get { storage.value(416, "path") } set { storage.putUnlessZero("path", newValue) } }
  package var user: String { get { storage.value(687, "user") } set { storage.putUnlessZero("user", newValue) } }
  package var secretFile: String { get { storage.value(559, "secretFile") } set { storage.putUnlessZero("secretFile", newValue) } }
  package var secretRef: SecretReference? { get { storage.optional(563, "secretRef") } set { storage.set("secretRef", newValue?.fieldJSON) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
}

/// api.core.v1.CephFSVolumeSource
package struct CephFSVolumeSource: View {
  package static var type: TypeID { TypeID(index: 362) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var monitors: [String] { get { storage.value(358, "monitors") } set { storage.put("monitors", newValue) } }
  package var path: String { get { storage.value(416, "path") } set { storage.putUnlessZero("path", newValue) } }
  package var user: String { get { storage.value(687, "user") } set { storage.putUnlessZero("user", newValue) } }
  package var secretFile: String { get { storage.value(559, "secretFile") } set { storage.putUnlessZero("secretFile", newValue) } }
  package var secretRef: LocalObjectReference? { get { storage.optional(563, "secretRef") } set { storage.set("secretRef", newValue?.fieldJSON) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
}

/// api.core.v1.CinderPersistentVolumeSource
package struct CinderPersistentVolumeSource: View {
  package static var type: TypeID { TypeID(index: 363) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var volumeID: String { get { storage.value(708, "volumeID") } set { storage.put("volumeID", newValue) } }
  package var fsType: String { get { storage.value(223, "fsType") } set { storage.putUnlessZero("fsType", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
  package var secretRef: SecretReference? { get { storage.optional(563, "secretRef") } set { storage.set("secretRef", newValue?.fieldJSON) } }
}

/// api.core.v1.CinderVolumeSource
package struct CinderVolumeSource: View {
  package static var type: TypeID { TypeID(index: 364) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var volumeID: String { get { storage.value(708, "volumeID") } set { storage.put("volumeID", newValue) } }
  package var fsType: String { get { storage.value(223, "fsType") } set { storage.putUnlessZero("fsType", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
  package var secretRef: LocalObjectReference? { get { storage.optional(563, "secretRef") } set { storage.set("secretRef", newValue?.fieldJSON) } }
}

/// api.core.v1.ClientIPConfig
package struct ClientIPConfig: View {
  package static var type: TypeID { TypeID(index: 365) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var timeoutSeconds: Int? { get { storage.optional(660, "timeoutSeconds") } set { storage.set("timeoutSeconds", newValue?.fieldJSON) } }
}

/// api.core.v1.ClusterTrustBundleProjection
package struct ClusterTrustBundleProjection: View {
  package static var type: TypeID { TypeID(index: 366) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String? { get { storage.optional(362, "name") } set { storage.set("name", newValue?.fieldJSON) } }
  package var signerName: String? { get { storage.optional(588, "signerName") } set { storage.set("signerName", newValue?.fieldJSON) } }
  package var labelSelector: LabelSelectorSpec? { get { storage.optional(300, "labelSelector") } set { storage.set("labelSelector", newValue?.fieldJSON) } }
  package var optional: Bool? { get { storage.optional(404, "optional") } set { storage.set("optional", newValue?.fieldJSON) } }
  package var path: String { get { storage.value(416, "path") } set { storage.put("path", newValue) } }
}

/// api.core.v1.ConfigMap
package struct ConfigMap: ResourceView {
  package static var type: TypeID { TypeID(index: 370) }
  package static let groupVersionKind = GroupVersionKind(group: "", version: "v1", kind: "ConfigMap")
  package static let resource = GroupVersionResource(group: "", version: "v1", resource: "configmaps")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var immutable: Bool? { get { storage.optional(267, "immutable") } set { storage.set("immutable", newValue?.fieldJSON) } }
  package var data: FieldMap<String> { get { storage.value(131, "data") } set { storage.putUnlessZero("data", newValue) } }
  package var binaryData: FieldMap<Base64Data> { get { storage.value(57, "binaryData") } set { storage.putUnlessZero("binaryData", newValue) } }
}

/// api.core.v1.ConfigMapEnvSource
package struct ConfigMapEnvSource: View {
  package static var type: TypeID { TypeID(index: 371) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.putUnlessZero("name", newValue) } }
  package var optional: Bool? { get { storage.optional(404, "optional") } set { storage.set("optional", newValue?.fieldJSON) } }
}

/// api.core.v1.ConfigMapKeySelector
package struct ConfigMapKeySelector: View {
  package static var type: TypeID { TypeID(index: 372) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.putUnlessZero("name", newValue) } }
  package var key: String { get { storage.value(291, "key") } set { storage.put("key", newValue) } }
  package var optional: Bool? { get { storage.optional(404, "optional") } set { storage.set("optional", newValue?.fieldJSON) } }
}

/// api.core.v1.ConfigMapNodeConfigSource
package struct ConfigMapNodeConfigSource: View {
  package static var type: TypeID { TypeID(index: 374) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var namespace: String { get { storage.value(365, "namespace") } set { storage.put("namespace", newValue) } }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var uid: String { get { storage.value(675, "uid") } set { storage.putUnlessZero("uid", newValue) } }
  package var resourceVersion: String { get { storage.value(521, "resourceVersion") } set { storage.putUnlessZero("resourceVersion", newValue) } }
  package var kubeletConfigKey: String { get { storage.value(297, "kubeletConfigKey") } set { storage.put("kubeletConfigKey", newValue) } }
}

/// api.core.v1.ConfigMapProjection
package struct ConfigMapProjection: View {
  package static var type: TypeID { TypeID(index: 375) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.putUnlessZero("name", newValue) } }
  package var items: [KeyToPath] { get { storage.value(288, "items") } set { storage.putUnlessZero("items", newValue) } }
  package var optional: Bool? { get { storage.optional(404, "optional") } set { storage.set("optional", newValue?.fieldJSON) } }
}

/// api.core.v1.ConfigMapVolumeSource
package struct ConfigMapVolumeSource: View {
  package static var type: TypeID { TypeID(index: 376) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.putUnlessZero("name", newValue) } }
  package var items: [KeyToPath] { get { storage.value(288, "items") } set { storage.putUnlessZero("items", newValue) } }
  package var defaultMode: Int? { get { storage.optional(138, "defaultMode") } set { storage.set("defaultMode", newValue?.fieldJSON) } }
  package var optional: Bool? { get { storage.optional(404, "optional") } set { storage.set("optional", newValue?.fieldJSON) } }
}

/// api.core.v1.Container
package struct Container: View {
  package static var type: TypeID { TypeID(index: 377) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var image: String { get { storage.value(261, "image") } set { storage.putUnlessZero("image", newValue) } }
  package var command: [String] { get { storage.value(89, "command") } set { storage.putUnlessZero("command", newValue) } }
  package var args: [String] { get { storage.value(35, "args") } set { storage.putUnlessZero("args", newValue) } }
  package var workingDir: String { get { storage.value(726, "workingDir") } set { storage.putUnlessZero("workingDir", newValue) } }
  package var ports: [ContainerPort] { get { storage.value(451, "ports") } set { storage.putUnlessZero("ports", newValue) } }
  package var envFrom: [EnvFromSource] { get { storage.value(176, "envFrom") } set { storage.putUnlessZero("envFrom", newValue) } }
  package var env: [EnvVar] { get { storage.value(175, "env") } set { storage.putUnlessZero("env", newValue) } }
  package var resources: ResourceRequirements { get { storage.value(522, "resources") } set { storage.put("resources", newValue) } }
  package var resizePolicy: [ContainerResizePolicy] { get { storage.value(509, "resizePolicy") } set { storage.putUnlessZero("resizePolicy", newValue) } }
  package var restartPolicy: RestartPolicy? { get { storage.optional(524, "restartPolicy") } set { storage.set("restartPolicy", newValue?.fieldJSON) } }
  package var restartPolicyRules: [ContainerRestartRule] { get { storage.value(525, "restartPolicyRules") } set { storage.putUnlessZero("restartPolicyRules", newValue) } }
  package var volumeMounts: [VolumeMount] { get { storage.value(711, "volumeMounts") } set { storage.putUnlessZero("volumeMounts", newValue) } }
  package var volumeDevices: [VolumeDevice] { get { storage.value(706, "volumeDevices") } set { storage.putUnlessZero("volumeDevices", newValue) } }
  package var livenessProbe: Probe? { get { storage.optional(320, "livenessProbe") } set { storage.set("livenessProbe", newValue?.fieldJSON) } }
  package var readinessProbe: Probe? { get { storage.optional(483, "readinessProbe") } set { storage.set("readinessProbe", newValue?.fieldJSON) } }
  package var startupProbe: Probe? { get { storage.optional(602, "startupProbe") } set { storage.set("startupProbe", newValue?.fieldJSON) } }
  package var lifecycle: Lifecycle? { get { storage.optional(317, "lifecycle") } set { storage.set("lifecycle", newValue?.fieldJSON) } }
  package var terminationMessagePath: String { get { storage.value(655, "terminationMessagePath") } set { storage.putUnlessZero("terminationMessagePath", newValue) } }
  package var terminationMessagePolicy: String { get { storage.value(656, "terminationMessagePolicy") } set { storage.putUnlessZero("terminationMessagePolicy", newValue) } }
  package var imagePullPolicy: String { get { storage.value(263, "imagePullPolicy") } set { storage.putUnlessZero("imagePullPolicy", newValue) } }
  package var securityContext: SecurityContext? { get { storage.optional(565, "securityContext") } set { storage.set("securityContext", newValue?.fieldJSON) } }
  package var stdin: Bool { get { storage.value(605, "stdin") } set { storage.putUnlessZero("stdin", newValue) } }
  package var stdinOnce: Bool { get { storage.value(606, "stdinOnce") } set { storage.putUnlessZero("stdinOnce", newValue) } }
  package var tty: Bool { get { storage.value(673, "tty") } set { storage.putUnlessZero("tty", newValue) } }
}

/// api.core.v1.ContainerExtendedResourceRequest
package struct ContainerExtendedResourceRequest: View {
  package static var type: TypeID { TypeID(index: 378) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var containerName: String { get { storage.value(108, "containerName") } set { storage.put("containerName", newValue) } }
  package var resourceName: String { get { storage.value(518, "resourceName") } set { storage.put("resourceName", newValue) } }
  package var requestName: String { get { storage.value(500, "requestName") } set { storage.put("requestName", newValue) } }
}

/// api.core.v1.ContainerImage
package struct ContainerImage: View {
  package static var type: TypeID { TypeID(index: 379) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var names: [String] { get { storage.value(363, "names") } set { storage.putUnlessZero("names", newValue) } }
  package var sizeBytes: Int { get { storage.value(589, "sizeBytes") } set { storage.putUnlessZero("sizeBytes", newValue) } }
}

/// api.core.v1.ContainerPort
package struct ContainerPort: View {
  package static var type: TypeID { TypeID(index: 380) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.putUnlessZero("name", newValue) } }
  package var hostPort: Int { get { storage.value(252, "hostPort") } set { storage.putUnlessZero("hostPort", newValue) } }
  package var containerPort: Int { get { storage.value(109, "containerPort") } set { storage.put("containerPort", newValue) } }
  package var `protocol`: String { get { storage.value(471, "protocol") } set { storage.putUnlessZero("protocol", newValue) } }
  package var hostIP: String { get { storage.value(246, "hostIP") } set { storage.putUnlessZero("hostIP", newValue) } }
}

/// api.core.v1.ContainerResizePolicy
package struct ContainerResizePolicy: View {
  package static var type: TypeID { TypeID(index: 381) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var resourceName: String { get { storage.value(518, "resourceName") } set { storage.put("resourceName", newValue) } }
  package var restartPolicy: String { get { storage.value(524, "restartPolicy") } set { storage.put("restartPolicy", newValue) } }
}

/// api.core.v1.ContainerRestartRule
package struct ContainerRestartRule: View {
  package static var type: TypeID { TypeID(index: 382) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var action: String { get { storage.value(3, "action") } set { storage.put("action", newValue) } }
  package var exitCodes: ContainerRestartRuleOnExitCodes? { get { storage.optional(188, "exitCodes") } set { storage.set("exitCodes", newValue?.fieldJSON) } }
}

/// api.core.v1.ContainerRestartRuleOnExitCodes
package struct ContainerRestartRuleOnExitCodes: View {
  package static var type: TypeID { TypeID(index: 383) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var `operator`: String { get { storage.value(403, "operator") } set { storage.put("operator", newValue) } }
  package var values: [Int] { get { storage.value(695, "values") } set { storage.putUnlessZero("values", newValue) } }
}

/// api.core.v1.ContainerState
package struct ContainerState: View {
  package static var type: TypeID { TypeID(index: 384) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var waiting: ContainerStateWaiting? { get { storage.optional(720, "waiting") } set { storage.set("waiting", newValue?.fieldJSON) } }
  package var running: ContainerStateRunning? { get { storage.optional(537, "running") } set { storage.set("running", newValue?.fieldJSON) } }
  package var terminated: ContainerStateTerminated? { get { storage.optional(651, "terminated") } set { storage.set("terminated", newValue?.fieldJSON) } }
}

/// api.core.v1.ContainerStateRunning
package struct ContainerStateRunning: View {
  package static var type: TypeID { TypeID(index: 385) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var startedAt: Timestamp? { get { storage.optional(600, "startedAt") } set { storage.set("startedAt", newValue?.fieldJSON) } }
}

/// api.core.v1.ContainerStateTerminated
package struct ContainerStateTerminated: View {
  package static var type: TypeID { TypeID(index: 386) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var exitCode: Int { get { storage.value(187, "exitCode") } set { storage.put("exitCode", newValue) } }
  package var signal: Int { get { storage.value(587, "signal") } set { storage.putUnlessZero("signal", newValue) } }
  package var reason: String { get { storage.value(486, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var message: String { get { storage.value(346, "message") } set { storage.putUnlessZero("message", newValue) } }
  package var startedAt: Timestamp? { get { storage.optional(600, "startedAt") } set { storage.set("startedAt", newValue?.fieldJSON) } }
  package var finishedAt: Timestamp? { get { storage.optional(212, "finishedAt") } set { storage.set("finishedAt", newValue?.fieldJSON) } }
  package var containerID: String { get { storage.value(107, "containerID") } set { storage.putUnlessZero("containerID", newValue) } }
}

/// api.core.v1.ContainerStateWaiting
package struct ContainerStateWaiting: View {
  package static var type: TypeID { TypeID(index: 387) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var reason: String { get { storage.value(486, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var message: String { get { storage.value(346, "message") } set { storage.putUnlessZero("message", newValue) } }
}

/// api.core.v1.ContainerStatus
package struct ContainerStatus: View {
  package static var type: TypeID { TypeID(index: 388) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var state: ContainerState { get { storage.value(603, "state") } set { storage.put("state", newValue) } }
  package var lastState: ContainerState { get { storage.value(309, "lastState") } set { storage.put("lastState", newValue) } }
  package var ready: Bool { get { storage.value(484, "ready") } set { storage.put("ready", newValue) } }
  package var restartCount: Int { get { storage.value(523, "restartCount") } set { storage.put("restartCount", newValue) } }
  package var image: String { get { storage.value(261, "image") } set { storage.put("image", newValue) } }
  package var imageID: String { get { storage.value(262, "imageID") } set { storage.put("imageID", newValue) } }
  package var containerID: String { get { storage.value(107, "containerID") } set { storage.putUnlessZero("containerID", newValue) } }
  package var started: Bool? { get { storage.optional(599, "started") } set { storage.set("started", newValue?.fieldJSON) } }
  package var allocatedResources: FieldMap<Quantity> { get { storage.value(17, "allocatedResources") } set { storage.putUnlessZero("allocatedResources", newValue) } }
  package var resources: ResourceRequirements? { get { storage.optional(522, "resources") } set { storage.set("resources", newValue?.fieldJSON) } }
  package var volumeMounts: [VolumeMountStatus] { get { storage.value(711, "volumeMounts") } set { storage.putUnlessZero("volumeMounts", newValue) } }
  package var user: ContainerUser? { get { storage.optional(687, "user") } set { storage.set("user", newValue?.fieldJSON) } }
  package var allocatedResourcesStatus: [ResourceStatus] { get { storage.value(18, "allocatedResourcesStatus") } set { storage.putUnlessZero("allocatedResourcesStatus", newValue) } }
  package var stopSignal: String? { get { storage.optional(608, "stopSignal") } set { storage.set("stopSignal", newValue?.fieldJSON) } }
}

/// api.core.v1.ContainerUser
package struct ContainerUser: View {
  package static var type: TypeID { TypeID(index: 389) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var linux: LinuxContainerUser? { get { storage.optional(319, "linux") } set { storage.set("linux", newValue?.fieldJSON) } }
}

/// api.core.v1.DaemonEndpoint
package struct DaemonEndpoint: View {
  package static var type: TypeID { TypeID(index: 390) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var Port: Int { get { storage.value(0, "Port") } set { storage.put("Port", newValue) } }
}

/// api.core.v1.DownwardAPIProjection
package struct DownwardAPIProjection: View {
  package static var type: TypeID { TypeID(index: 391) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var items: [DownwardAPIVolumeFile] { get { storage.value(288, "items") } set { storage.putUnlessZero("items", newValue) } }
}

/// api.core.v1.DownwardAPIVolumeFile
package struct DownwardAPIVolumeFile: View {
  package static var type: TypeID { TypeID(index: 392) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var path: String { get { storage.value(416, "path") } set { storage.put("path", newValue) } }
  package var fieldRef: ObjectFieldSelector? { get { storage.optional(208, "fieldRef") } set { storage.set("fieldRef", newValue?.fieldJSON) } }
  package var resourceFieldRef: ResourceFieldSelector? { get { storage.optional(516, "resourceFieldRef") } set { storage.set("resourceFieldRef", newValue?.fieldJSON) } }
  package var mode: Int? { get { storage.optional(356, "mode") } set { storage.set("mode", newValue?.fieldJSON) } }
}

/// api.core.v1.DownwardAPIVolumeSource
package struct DownwardAPIVolumeSource: View {
  package static var type: TypeID { TypeID(index: 393) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var items: [DownwardAPIVolumeFile] { get { storage.value(288, "items") } set { storage.putUnlessZero("items", newValue) } }
  package var defaultMode: Int? { get { storage.optional(138, "defaultMode") } set { storage.set("defaultMode", newValue?.fieldJSON) } }
}

/// api.core.v1.EmptyDirVolumeSource
package struct EmptyDirVolumeSource: View {
  package static var type: TypeID { TypeID(index: 394) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var medium: String { get { storage.value(345, "medium") } set { storage.putUnlessZero("medium", newValue) } }
  package var sizeLimit: Quantity? { get { storage.optional(590, "sizeLimit") } set { storage.set("sizeLimit", newValue?.fieldJSON) } }
}

/// api.core.v1.EndpointAddress
package struct EndpointAddress: View {
  package static var type: TypeID { TypeID(index: 395) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var ip: String { get { storage.value(279, "ip") } set { storage.put("ip", newValue) } }
  package var hostname: String { get { storage.value(255, "hostname") } set { storage.putUnlessZero("hostname", newValue) } }
  package var nodeName: String? { get { storage.optional(378, "nodeName") } set { storage.set("nodeName", newValue?.fieldJSON) } }
  package var targetRef: ObjectReference? { get { storage.optional(645, "targetRef") } set { storage.set("targetRef", newValue?.fieldJSON) } }
}

/// api.core.v1.EndpointPort
package struct EndpointPort: View {
  package static var type: TypeID { TypeID(index: 396) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.putUnlessZero("name", newValue) } }
  package var port: Int { get { storage.value(449, "port") } set { storage.put("port", newValue) } }
  package var `protocol`: String { get { storage.value(471, "protocol") } set { storage.putUnlessZero("protocol", newValue) } }
  package var appProtocol: String? { get { storage.optional(33, "appProtocol") } set { storage.set("appProtocol", newValue?.fieldJSON) } }
}

/// api.core.v1.EndpointSubset
package struct EndpointSubset: View {
  package static var type: TypeID { TypeID(index: 397) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var addresses: [EndpointAddress] { get { storage.value(9, "addresses") } set { storage.putUnlessZero("addresses", newValue) } }
  package var notReadyAddresses: [EndpointAddress] { get { storage.value(392, "notReadyAddresses") } set { storage.putUnlessZero("notReadyAddresses", newValue) } }
  package var ports: [EndpointPort] { get { storage.value(451, "ports") } set { storage.putUnlessZero("ports", newValue) } }
}

/// api.core.v1.Endpoints
package struct Endpoints: ResourceView {
  package static var type: TypeID { TypeID(index: 398) }
  package static let groupVersionKind = GroupVersionKind(group: "", version: "v1", kind: "Endpoints")
  package static let resource = GroupVersionResource(group: "", version: "v1", resource: "endpoints")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var subsets: [EndpointSubset] { get { storage.value(626, "subsets") } set { storage.putUnlessZero("subsets", newValue) } }
}

/// api.core.v1.EnvFromSource
package struct EnvFromSource: View {
  package static var type: TypeID { TypeID(index: 400) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var prefix: String { get { storage.value(460, "prefix") } set { storage.putUnlessZero("prefix", newValue) } }
  package var configMapRef: ConfigMapEnvSource? { get { storage.optional(101, "configMapRef") } set { storage.set("configMapRef", newValue?.fieldJSON) } }
  package var secretRef: SecretEnvSource? { get { storage.optional(563, "secretRef") } set { storage.set("secretRef", newValue?.fieldJSON) } }
}

/// api.core.v1.EnvVar
package struct EnvVar: View {
  package static var type: TypeID { TypeID(index: 401) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var value: String { get { storage.value(693, "value") } set { storage.putUnlessZero("value", newValue) } }
  package var valueFrom: EnvVarSource? { get { storage.optional(694, "valueFrom") } set { storage.set("valueFrom", newValue?.fieldJSON) } }
}

/// api.core.v1.EnvVarSource
package struct EnvVarSource: View {
  package static var type: TypeID { TypeID(index: 402) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var fieldRef: ObjectFieldSelector? { get { storage.optional(208, "fieldRef") } set { storage.set("fieldRef", newValue?.fieldJSON) } }
  package var resourceFieldRef: ResourceFieldSelector? { get { storage.optional(516, "resourceFieldRef") } set { storage.set("resourceFieldRef", newValue?.fieldJSON) } }
  package var configMapKeyRef: ConfigMapKeySelector? { get { storage.optional(100, "configMapKeyRef") } set { storage.set("configMapKeyRef", newValue?.fieldJSON) } }
  package var secretKeyRef: SecretKeySelector? { get { storage.optional(560, "secretKeyRef") } set { storage.set("secretKeyRef", newValue?.fieldJSON) } }
  package var fileKeyRef: FileKeySelector? { get { storage.optional(210, "fileKeyRef") } set { storage.set("fileKeyRef", newValue?.fieldJSON) } }
}

/// api.core.v1.EphemeralContainer
package struct EphemeralContainer: View {
  package static var type: TypeID { TypeID(index: 403) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var image: String { get { storage.value(261, "image") } set { storage.putUnlessZero("image", newValue) } }
  package var command: [String] { get { storage.value(89, "command") } set { storage.putUnlessZero("command", newValue) } }
  package var args: [String] { get { storage.value(35, "args") } set { storage.putUnlessZero("args", newValue) } }
  package var workingDir: String { get { storage.value(726, "workingDir") } set { storage.putUnlessZero("workingDir", newValue) } }
  package var ports: [ContainerPort] { get { storage.value(451, "ports") } set { storage.putUnlessZero("ports", newValue) } }
  package var envFrom: [EnvFromSource] { get { storage.value(176, "envFrom") } set { storage.putUnlessZero("envFrom", newValue) } }
  package var env: [EnvVar] { get { storage.value(175, "env") } set { storage.putUnlessZero("env", newValue) } }
  package var resources: ResourceRequirements { get { storage.value(522, "resources") } set { storage.put("resources", newValue) } }
  package var resizePolicy: [ContainerResizePolicy] { get { storage.value(509, "resizePolicy") } set { storage.putUnlessZero("resizePolicy", newValue) } }
  package var restartPolicy: RestartPolicy? { get { storage.optional(524, "restartPolicy") } set { storage.set("restartPolicy", newValue?.fieldJSON) } }
  package var restartPolicyRules: [ContainerRestartRule] { get { storage.value(525, "restartPolicyRules") } set { storage.putUnlessZero("restartPolicyRules", newValue) } }
  package var volumeMounts: [VolumeMount] { get { storage.value(711, "volumeMounts") } set { storage.putUnlessZero("volumeMounts", newValue) } }
  package var volumeDevices: [VolumeDevice] { get { storage.value(706, "volumeDevices") } set { storage.putUnlessZero("volumeDevices", newValue) } }
  package var livenessProbe: Probe? { get { storage.optional(320, "livenessProbe") } set { storage.set("livenessProbe", newValue?.fieldJSON) } }
  package var readinessProbe: Probe? { get { storage.optional(483, "readinessProbe") } set { storage.set("readinessProbe", newValue?.fieldJSON) } }
  package var startupProbe: Probe? { get { storage.optional(602, "startupProbe") } set { storage.set("startupProbe", newValue?.fieldJSON) } }
  package var lifecycle: Lifecycle? { get { storage.optional(317, "lifecycle") } set { storage.set("lifecycle", newValue?.fieldJSON) } }
  package var terminationMessagePath: String { get { storage.value(655, "terminationMessagePath") } set { storage.putUnlessZero("terminationMessagePath", newValue) } }
  package var terminationMessagePolicy: String { get { storage.value(656, "terminationMessagePolicy") } set { storage.putUnlessZero("terminationMessagePolicy", newValue) } }
  package var imagePullPolicy: String { get { storage.value(263, "imagePullPolicy") } set { storage.putUnlessZero("imagePullPolicy", newValue) } }
  package var securityContext: SecurityContext? { get { storage.optional(565, "securityContext") } set { storage.set("securityContext", newValue?.fieldJSON) } }
  package var stdin: Bool { get { storage.value(605, "stdin") } set { storage.putUnlessZero("stdin", newValue) } }
  package var stdinOnce: Bool { get { storage.value(606, "stdinOnce") } set { storage.putUnlessZero("stdinOnce", newValue) } }
  package var tty: Bool { get { storage.value(673, "tty") } set { storage.putUnlessZero("tty", newValue) } }
  package var targetContainerName: String { get { storage.value(642, "targetContainerName") } set { storage.putUnlessZero("targetContainerName", newValue) } }
}

/// api.core.v1.EphemeralVolumeSource
package struct EphemeralVolumeSource: View {
  package static var type: TypeID { TypeID(index: 405) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var volumeClaimTemplate: PersistentVolumeClaimTemplate? { get { storage.optional(704, "volumeClaimTemplate") } set { storage.set("volumeClaimTemplate", newValue?.fieldJSON) } }
}

/// api.core.v1.Event
package struct Event: ResourceView {
  package static var type: TypeID { TypeID(index: 406) }
  package static let groupVersionKind = GroupVersionKind(group: "", version: "v1", kind: "Event")
  package static let resource = GroupVersionResource(group: "", version: "v1", resource: "events")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var involvedObject: ObjectReference { get { storage.value(278, "involvedObject") } set { storage.put("involvedObject", newValue) } }
  package var reason: String { get { storage.value(486, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var message: String { get { storage.value(346, "message") } set { storage.putUnlessZero("message", newValue) } }
  package var source: EventSource { get { storage.value(592, "source") } set { storage.put("source", newValue) } }
  package var firstTimestamp: Timestamp? { get { storage.optional(214, "firstTimestamp") } set { storage.set("firstTimestamp", newValue?.fieldJSON) } }
  package var lastTimestamp: Timestamp? { get { storage.optional(311, "lastTimestamp") } set { storage.set("lastTimestamp", newValue?.fieldJSON) } }
  package var count: Int { get { storage.value(117, "count") } set { storage.putUnlessZero("count", newValue) } }
  package var type: String { get { storage.value(674, "type") } set { storage.putUnlessZero("type", newValue) } }
  package var eventTime: Timestamp? { get { storage.optional(183, "eventTime") } set { storage.set("eventTime", newValue.map { .string($0.microText) }) } }
  package var series: EventSeries? { get { storage.optional(570, "series") } set { storage.set("series", newValue?.fieldJSON) } }
  package var action: String { get { storage.value(3, "action") } set { storage.putUnlessZero("action", newValue) } }
  package var related: ObjectReference? { get { storage.optional(492, "related") } set { storage.set("related", newValue?.fieldJSON) } }
  package var reportingComponent: String { get { storage.value(495, "reportingComponent") } set { storage.put("reportingComponent", newValue) } }
  package var reportingInstance: String { get { storage.value(496, "reportingInstance") } set { storage.put("reportingInstance", newValue) } }
}

/// api.core.v1.EventSeries
package struct EventSeries: View {
  package static var type: TypeID { TypeID(index: 408) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var count: Int { get { storage.value(117, "count") } set { storage.putUnlessZero("count", newValue) } }
  package var lastObservedTime: Timestamp? { get { storage.optional(304, "lastObservedTime") } set { storage.set("lastObservedTime", newValue.map { .string($0.microText) }) } }
}

/// api.core.v1.EventSource
package struct EventSource: View {
  package static var type: TypeID { TypeID(index: 409) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var component: String { get { storage.value(94, "component") } set { storage.putUnlessZero("component", newValue) } }
  package var host: String { get { storage.value(244, "host") } set { storage.putUnlessZero("host", newValue) } }
}

/// api.core.v1.ExecAction
package struct ExecAction: View {
  package static var type: TypeID { TypeID(index: 410) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var command: [String] { get { storage.value(89, "command") } set { storage.putUnlessZero("command", newValue) } }
}

/// api.core.v1.FCVolumeSource
package struct FCVolumeSource: View {
  package static var type: TypeID { TypeID(index: 411) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var targetWWNs: [String] { get { storage.value(647, "targetWWNs") } set { storage.putUnlessZero("targetWWNs", newValue) } }
  package var lun: Int? { get { storage.optional(327, "lun") } set { storage.set("lun", newValue?.fieldJSON) } }
  package var fsType: String { get { storage.value(223, "fsType") } set { storage.putUnlessZero("fsType", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
  package var wwids: [String] { get { storage.value(727, "wwids") } set { storage.putUnlessZero("wwids", newValue) } }
}

/// api.core.v1.FileKeySelector
package struct FileKeySelector: View {
  package static var type: TypeID { TypeID(index: 412) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var volumeName: String { get { storage.value(712, "volumeName") } set { storage.put("volumeName", newValue) } }
  package var path: String { get { storage.value(416, "path") } set { storage.put("path", newValue) } }
  package var key: String { get { storage.value(291, "key") } set { storage.put("key", newValue) } }
  package var optional: Bool? { get { storage.optional(404, "optional") } set { storage.set("optional", newValue?.fieldJSON) } }
}

/// api.core.v1.FlexPersistentVolumeSource
package struct FlexPersistentVolumeSource: View {
  package static var type: TypeID { TypeID(index: 413) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var driver: String { get { storage.value(163, "driver") } set { storage.put("driver", newValue) } }
  package var fsType: String { get { storage.value(223, "fsType") } set { storage.putUnlessZero("fsType", newValue) } }
  package var secretRef: SecretReference? { get { storage.optional(563, "secretRef") } set { storage.set("secretRef", newValue?.fieldJSON) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
  package var options: FieldMap<String> { get { storage.value(405, "options") } set { storage.putUnlessZero("options", newValue) } }
}

/// api.core.v1.FlexVolumeSource
package struct FlexVolumeSource: View {
  package static var type: TypeID { TypeID(index: 414) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var driver: String { get { storage.value(163, "driver") } set { storage.put("driver", newValue) } }
  package var fsType: String { get { storage.value(223, "fsType") } set { storage.putUnlessZero("fsType", newValue) } }
  package var secretRef: LocalObjectReference? { get { storage.optional(563, "secretRef") } set { storage.set("secretRef", newValue?.fieldJSON) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
  package var options: FieldMap<String> { get { storage.value(405, "options") } set { storage.putUnlessZero("options", newValue) } }
}

/// api.core.v1.FlockerVolumeSource
package struct FlockerVolumeSource: View {
  package static var type: TypeID { TypeID(index: 415) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var datasetName: String { get { storage.value(134, "datasetName") } set { storage.putUnlessZero("datasetName", newValue) } }
  package var datasetUUID: String { get { storage.value(135, "datasetUUID") } set { storage.putUnlessZero("datasetUUID", newValue) } }
}

/// api.core.v1.GCEPersistentDiskVolumeSource
package struct GCEPersistentDiskVolumeSource: View {
  package static var type: TypeID { TypeID(index: 416) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var pdName: String { get { storage.value(419, "pdName") } set { storage.put("pdName", newValue) } }
  package var fsType: String { get { storage.value(223, "fsType") } set { storage.putUnlessZero("fsType", newValue) } }
  package var partition: Int { get { storage.value(415, "partition") } set { storage.putUnlessZero("partition", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
}

/// api.core.v1.GRPCAction
package struct GRPCAction: View {
  package static var type: TypeID { TypeID(index: 417) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var port: Int { get { storage.value(449, "port") } set { storage.put("port", newValue) } }
  package var service: String? { get { storage.optional(572, "service") } set { storage.set("service", newValue?.fieldJSON) } }
}

/// api.core.v1.GitRepoVolumeSource
package struct GitRepoVolumeSource: View {
  package static var type: TypeID { TypeID(index: 418) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var repository: String { get { storage.value(497, "repository") } set { storage.put("repository", newValue) } }
  package var revision: String { get { storage.value(527, "revision") } set { storage.putUnlessZero("revision", newValue) } }
  package var directory: String { get { storage.value(153, "directory") } set { storage.putUnlessZero("directory", newValue) } }
}

/// api.core.v1.GlusterfsPersistentVolumeSource
package struct GlusterfsPersistentVolumeSource: View {
  package static var type: TypeID { TypeID(index: 419) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var endpoints: String { get { storage.value(173, "endpoints") } set { storage.put("endpoints", newValue) } }
  package var path: String { get { storage.value(416, "path") } set { storage.put("path", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
  package var endpointsNamespace: String? { get { storage.optional(174, "endpointsNamespace") } set { storage.set("endpointsNamespace", newValue?.fieldJSON) } }
}

/// api.core.v1.GlusterfsVolumeSource
package struct GlusterfsVolumeSource: View {
  package static var type: TypeID { TypeID(index: 420) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var endpoints: String { get { storage.value(173, "endpoints") } set { storage.put("endpoints", newValue) } }
  package var path: String { get { storage.value(416, "path") } set { storage.put("path", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
}

/// api.core.v1.HTTPGetAction
package struct HTTPGetAction: View {
  package static var type: TypeID { TypeID(index: 421) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var path: String { get { storage.value(416, "path") } set { storage.putUnlessZero("path", newValue) } }
  package var port: IntOrString? { get { storage.optional(449, "port") } set { storage.set("port", newValue?.fieldJSON) } }
  package var host: String { get { storage.value(244, "host") } set { storage.putUnlessZero("host", newValue) } }
  package var scheme: String { get { storage.value(548, "scheme") } set { storage.putUnlessZero("scheme", newValue) } }
  package var httpHeaders: [HTTPHeader] { get { storage.value(259, "httpHeaders") } set { storage.putUnlessZero("httpHeaders", newValue) } }
}

/// api.core.v1.HTTPHeader
package struct HTTPHeader: View {
  package static var type: TypeID { TypeID(index: 422) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var value: String { get { storage.value(693, "value") } set { storage.put("value", newValue) } }
}

/// api.core.v1.HostAlias
package struct HostAlias: View {
  package static var type: TypeID { TypeID(index: 423) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var ip: String { get { storage.value(279, "ip") } set { storage.put("ip", newValue) } }
  package var hostnames: [String] { get { storage.value(257, "hostnames") } set { storage.putUnlessZero("hostnames", newValue) } }
}

/// api.core.v1.HostIP
package struct HostIP: View {
  package static var type: TypeID { TypeID(index: 424) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var ip: String { get { storage.value(279, "ip") } set { storage.put("ip", newValue) } }
}

/// api.core.v1.HostPathVolumeSource
package struct HostPathVolumeSource: View {
  package static var type: TypeID { TypeID(index: 425) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var path: String { get { storage.value(416, "path") } set { storage.put("path", newValue) } }
  package var type: String? { get { storage.optional(674, "type") } set { storage.set("type", newValue?.fieldJSON) } }
}

/// api.core.v1.ISCSIPersistentVolumeSource
package struct ISCSIPersistentVolumeSource: View {
  package static var type: TypeID { TypeID(index: 426) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var targetPortal: String { get { storage.value(644, "targetPortal") } set { storage.put("targetPortal", newValue) } }
  package var iqn: String { get { storage.value(285, "iqn") } set { storage.put("iqn", newValue) } }
  package var lun: Int { get { storage.value(327, "lun") } set { storage.put("lun", newValue) } }
  package var iscsiInterface: String { get { storage.value(287, "iscsiInterface") } set { storage.putUnlessZero("iscsiInterface", newValue) } }
  package var fsType: String { get { storage.value(223, "fsType") } set { storage.putUnlessZero("fsType", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
  package var portals: [String] { get { storage.value(450, "portals") } set { storage.putUnlessZero("portals", newValue) } }
  package var chapAuthDiscovery: Bool { get { storage.value(75, "chapAuthDiscovery") } set { storage.putUnlessZero("chapAuthDiscovery", newValue) } }
  package var chapAuthSession: Bool { get { storage.value(76, "chapAuthSession") } set { storage.putUnlessZero("chapAuthSession", newValue) } }
  package var secretRef: SecretReference? { get { storage.optional(563, "secretRef") } set { storage.set("secretRef", newValue?.fieldJSON) } }
  package var initiatorName: String? { get { storage.optional(272, "initiatorName") } set { storage.set("initiatorName", newValue?.fieldJSON) } }
}

/// api.core.v1.ISCSIVolumeSource
package struct ISCSIVolumeSource: View {
  package static var type: TypeID { TypeID(index: 427) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var targetPortal: String { get { storage.value(644, "targetPortal") } set { storage.put("targetPortal", newValue) } }
  package var iqn: String { get { storage.value(285, "iqn") } set { storage.put("iqn", newValue) } }
  package var lun: Int { get { storage.value(327, "lun") } set { storage.put("lun", newValue) } }
  package var iscsiInterface: String { get { storage.value(287, "iscsiInterface") } set { storage.putUnlessZero("iscsiInterface", newValue) } }
  package var fsType: String { get { storage.value(223, "fsType") } set { storage.putUnlessZero("fsType", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
  package var portals: [String] { get { storage.value(450, "portals") } set { storage.putUnlessZero("portals", newValue) } }
  package var chapAuthDiscovery: Bool { get { storage.value(75, "chapAuthDiscovery") } set { storage.putUnlessZero("chapAuthDiscovery", newValue) } }
  package var chapAuthSession: Bool { get { storage.value(76, "chapAuthSession") } set { storage.putUnlessZero("chapAuthSession", newValue) } }
  package var secretRef: LocalObjectReference? { get { storage.optional(563, "secretRef") } set { storage.set("secretRef", newValue?.fieldJSON) } }
  package var initiatorName: String? { get { storage.optional(272, "initiatorName") } set { storage.set("initiatorName", newValue?.fieldJSON) } }
}

/// api.core.v1.ImageVolumeSource
package struct ImageVolumeSource: View {
  package static var type: TypeID { TypeID(index: 428) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var reference: String { get { storage.value(490, "reference") } set { storage.putUnlessZero("reference", newValue) } }
  package var pullPolicy: String { get { storage.value(475, "pullPolicy") } set { storage.putUnlessZero("pullPolicy", newValue) } }
}

/// api.core.v1.ImageVolumeStatus
package struct ImageVolumeStatus: View {
  package static var type: TypeID { TypeID(index: 429) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var imageRef: String { get { storage.value(265, "imageRef") } set { storage.put("imageRef", newValue) } }
}

/// api.core.v1.KeyToPath
package struct KeyToPath: View {
  package static var type: TypeID { TypeID(index: 430) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var key: String { get { storage.value(291, "key") } set { storage.put("key", newValue) } }
  package var path: String { get { storage.value(416, "path") } set { storage.put("path", newValue) } }
  package var mode: Int? { get { storage.optional(356, "mode") } set { storage.set("mode", newValue?.fieldJSON) } }
}

/// api.core.v1.Lifecycle
package struct Lifecycle: View {
  package static var type: TypeID { TypeID(index: 431) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var postStart: LifecycleHandler? { get { storage.optional(453, "postStart") } set { storage.set("postStart", newValue?.fieldJSON) } }
  package var preStop: LifecycleHandler? { get { storage.optional(454, "preStop") } set { storage.set("preStop", newValue?.fieldJSON) } }
  package var stopSignal: String? { get { storage.optional(608, "stopSignal") } set { storage.set("stopSignal", newValue?.fieldJSON) } }
}

/// api.core.v1.LifecycleHandler
package struct LifecycleHandler: View {
  package static var type: TypeID { TypeID(index: 432) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var exec: ExecAction? { get { storage.optional(186, "exec") } set { storage.set("exec", newValue?.fieldJSON) } }
  package var httpGet: HTTPGetAction? { get { storage.optional(258, "httpGet") } set { storage.set("httpGet", newValue?.fieldJSON) } }
  package var tcpSocket: TCPSocketAction? { get { storage.optional(648, "tcpSocket") } set { storage.set("tcpSocket", newValue?.fieldJSON) } }
  package var sleep: SleepAction? { get { storage.optional(591, "sleep") } set { storage.set("sleep", newValue?.fieldJSON) } }
}

/// api.core.v1.LinuxContainerUser
package struct LinuxContainerUser: View {
  package static var type: TypeID { TypeID(index: 437) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var uid: Int { get { storage.value(675, "uid") } set { storage.put("uid", newValue) } }
  package var gid: Int { get { storage.value(229, "gid") } set { storage.put("gid", newValue) } }
  package var supplementalGroups: [Int] { get { storage.value(633, "supplementalGroups") } set { storage.putUnlessZero("supplementalGroups", newValue) } }
}

/// api.core.v1.LoadBalancerIngress
package struct LoadBalancerIngress: View {
  package static var type: TypeID { TypeID(index: 439) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var ip: String { get { storage.value(279, "ip") } set { storage.putUnlessZero("ip", newValue) } }
  package var hostname: String { get { storage.value(255, "hostname") } set { storage.putUnlessZero("hostname", newValue) } }
  package var ipMode: String? { get { storage.optional(283, "ipMode") } set { storage.set("ipMode", newValue?.fieldJSON) } }
  package var ports: [PortStatus] { get { storage.value(451, "ports") } set { storage.putUnlessZero("ports", newValue) } }
}

/// api.core.v1.LoadBalancerStatus
package struct LoadBalancerStatus: View {
  package static var type: TypeID { TypeID(index: 440) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var ingress: [LoadBalancerIngress] { get { storage.value(268, "ingress") } set { storage.putUnlessZero("ingress", newValue) } }
}

/// api.core.v1.LocalObjectReference
package struct LocalObjectReference: View {
  package static var type: TypeID { TypeID(index: 441) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.putUnlessZero("name", newValue) } }
}

/// api.core.v1.LocalVolumeSource
package struct LocalVolumeSource: View {
  package static var type: TypeID { TypeID(index: 442) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var path: String { get { storage.value(416, "path") } set { storage.put("path", newValue) } }
  package var fsType: String? { get { storage.optional(223, "fsType") } set { storage.set("fsType", newValue?.fieldJSON) } }
}

/// api.core.v1.ModifyVolumeStatus
package struct ModifyVolumeStatus: View {
  package static var type: TypeID { TypeID(index: 443) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var targetVolumeAttributesClassName: String { get { storage.value(646, "targetVolumeAttributesClassName") } set { storage.putUnlessZero("targetVolumeAttributesClassName", newValue) } }
  package var status: String { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.core.v1.NFSVolumeSource
package struct NFSVolumeSource: View {
  package static var type: TypeID { TypeID(index: 444) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var server: String { get { storage.value(571, "server") } set { storage.put("server", newValue) } }
  package var path: String { get { storage.value(416, "path") } set { storage.put("path", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
}

/// api.core.v1.Namespace
package struct Namespace: ResourceView {
  package static var type: TypeID { TypeID(index: 445) }
  package static let groupVersionKind = GroupVersionKind(group: "", version: "v1", kind: "Namespace")
  package static let resource = GroupVersionResource(group: "", version: "v1", resource: "namespaces")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: NamespaceSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: NamespaceStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.core.v1.NamespaceCondition
package struct NamespaceCondition: View {
  package static var type: TypeID { TypeID(index: 446) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var status: ConditionStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
  package var lastTransitionTime: Timestamp? { get { storage.optional(312, "lastTransitionTime") } set { storage.set("lastTransitionTime", newValue?.fieldJSON) } }
  package var reason: String { get { storage.value(486, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var message: String { get { storage.value(346, "message") } set { storage.putUnlessZero("message", newValue) } }
}

/// api.core.v1.NamespaceSpec
package struct NamespaceSpec: View {
  package static var type: TypeID { TypeID(index: 448) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var finalizers: [String] { get { storage.value(211, "finalizers") } set { storage.putUnlessZero("finalizers", newValue) } }
}

/// api.core.v1.NamespaceStatus
package struct NamespaceStatus: View {
  package static var type: TypeID { TypeID(index: 449) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var phase: String { get { storage.value(426, "phase") } set { storage.putUnlessZero("phase", newValue) } }
  package var conditions: [NamespaceCondition] { get { storage.value(97, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
}

/// api.core.v1.Node
package struct Node: ResourceView {
  package static var type: TypeID { TypeID(index: 450) }
  package static let groupVersionKind = GroupVersionKind(group: "", version: "v1", kind: "Node")
  package static let resource = GroupVersionResource(group: "", version: "v1", resource: "nodes")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: NodeSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: NodeStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.core.v1.NodeAddress
package struct NodeAddress: View {
  package static var type: TypeID { TypeID(index: 451) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var address: String { get { storage.value(7, "address") } set { storage.put("address", newValue) } }
}

/// api.core.v1.NodeAffinity
package struct NodeAffinity: View {
  package static var type: TypeID { TypeID(index: 452) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var requiredDuringSchedulingIgnoredDuringExecution: NodeSelector? { get { storage.optional(504, "requiredDuringSchedulingIgnoredDuringExecution") } set { storage.set("requiredDuringSchedulingIgnoredDuringExecution", newValue?.fieldJSON) } }
  package var preferredDuringSchedulingIgnoredDuringExecution: [PreferredSchedulingTerm] { get { storage.value(458, "preferredDuringSchedulingIgnoredDuringExecution") } set { storage.putUnlessZero("preferredDuringSchedulingIgnoredDuringExecution", newValue) } }
}

/// api.core.v1.NodeAllocatableResourceClaimStatus
package struct NodeAllocatableResourceClaimStatus: View {
  package static var type: TypeID { TypeID(index: 453) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var resourceClaimName: String { get { storage.value(512, "resourceClaimName") } set { storage.put("resourceClaimName", newValue) } }
  package var containers: [String] { get { storage.value(113, "containers") } set { storage.putUnlessZero("containers", newValue) } }
  package var resources: FieldMap<Quantity> { get { storage.value(522, "resources") } set { storage.put("resources", newValue) } }
}

/// api.core.v1.NodeCondition
package struct NodeCondition: View {
  package static var type: TypeID { TypeID(index: 454) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var status: ConditionStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
  package var lastHeartbeatTime: Timestamp? { get { storage.optional(302, "lastHeartbeatTime") } set { storage.set("lastHeartbeatTime", newValue?.fieldJSON) } }
  package var lastTransitionTime: Timestamp? { get { storage.optional(312, "lastTransitionTime") } set { storage.set("lastTransitionTime", newValue?.fieldJSON) } }
  package var reason: String { get { storage.value(486, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var message: String { get { storage.value(346, "message") } set { storage.putUnlessZero("message", newValue) } }
}

/// api.core.v1.NodeConfigSource
package struct NodeConfigSource: View {
  package static var type: TypeID { TypeID(index: 455) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var configMap: ConfigMapNodeConfigSource? { get { storage.optional(99, "configMap") } set { storage.set("configMap", newValue?.fieldJSON) } }
}

/// api.core.v1.NodeConfigStatus
package struct NodeConfigStatus: View {
  package static var type: TypeID { TypeID(index: 456) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var assigned: NodeConfigSource? { get { storage.optional(36, "assigned") } set { storage.set("assigned", newValue?.fieldJSON) } }
  package var active: NodeConfigSource? { get { storage.optional(4, "active") } set { storage.set("active", newValue?.fieldJSON) } }
  package var lastKnownGood: NodeConfigSource? { get { storage.optional(303, "lastKnownGood") } set { storage.set("lastKnownGood", newValue?.fieldJSON) } }
  package var error: String { get { storage.value(180, "error") } set { storage.putUnlessZero("error", newValue) } }
}

/// api.core.v1.NodeDaemonEndpoints
package struct NodeDaemonEndpoints: View {
  package static var type: TypeID { TypeID(index: 457) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kubeletEndpoint: DaemonEndpoint { get { storage.value(298, "kubeletEndpoint") } set { storage.put("kubeletEndpoint", newValue) } }
}

/// api.core.v1.NodeFeatures
package struct NodeFeatures: View {
  package static var type: TypeID { TypeID(index: 458) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var supplementalGroupsPolicy: Bool? { get { storage.optional(634, "supplementalGroupsPolicy") } set { storage.set("supplementalGroupsPolicy", newValue?.fieldJSON) } }
}

/// api.core.v1.NodeRuntimeHandler
package struct NodeRuntimeHandler: View {
  package static var type: TypeID { TypeID(index: 461) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var features: NodeRuntimeHandlerFeatures? { get { storage.optional(206, "features") } set { storage.set("features", newValue?.fieldJSON) } }
}

/// api.core.v1.NodeRuntimeHandlerFeatures
package struct NodeRuntimeHandlerFeatures: View {
  package static var type: TypeID { TypeID(index: 462) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var recursiveReadOnlyMounts: Bool? { get { storage.optional(489, "recursiveReadOnlyMounts") } set { storage.set("recursiveReadOnlyMounts", newValue?.fieldJSON) } }
  package var userNamespaces: Bool? { get { storage.optional(689, "userNamespaces") } set { storage.set("userNamespaces", newValue?.fieldJSON) } }
}

/// api.core.v1.NodeSelector
package struct NodeSelector: View {
  package static var type: TypeID { TypeID(index: 463) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var nodeSelectorTerms: [NodeSelectorTerm] { get { storage.value(382, "nodeSelectorTerms") } set { storage.put("nodeSelectorTerms", newValue) } }
}

/// api.core.v1.NodeSelectorRequirement
package struct NodeSelectorRequirement: View {
  package static var type: TypeID { TypeID(index: 464) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var key: String { get { storage.value(291, "key") } set { storage.put("key", newValue) } }
  package var `operator`: String { get { storage.value(403, "operator") } set { storage.put("operator", newValue) } }
  package var values: [String] { get { storage.value(695, "values") } set { storage.putUnlessZero("values", newValue) } }
}

/// api.core.v1.NodeSelectorTerm
package struct NodeSelectorTerm: View {
  package static var type: TypeID { TypeID(index: 465) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var matchExpressions: [NodeSelectorRequirement] { get { storage.value(332, "matchExpressions") } set { storage.putUnlessZero("matchExpressions", newValue) } }
  package var matchFields: [NodeSelectorRequirement] { get { storage.value(333, "matchFields") } set { storage.putUnlessZero("matchFields", newValue) } }
}

/// api.core.v1.NodeSpec
package struct NodeSpec: View {
  package static var type: TypeID { TypeID(index: 466) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var podCIDR: String { get { storage.value(432, "podCIDR") } set { storage.putUnlessZero("podCIDR", newValue) } }
  package var podCIDRs: [String] { get { storage.value(433, "podCIDRs") } set { storage.putUnlessZero("podCIDRs", newValue) } }
  package var providerID: String { get { storage.value(472, "providerID") } set { storage.putUnlessZero("providerID", newValue) } }
  package var unschedulable: Bool { get { storage.value(679, "unschedulable") } set { storage.putUnlessZero("unschedulable", newValue) } }
  package var taints: [Taint] { get { storage.value(640, "taints") } set { storage.putUnlessZero("taints", newValue) } }
  package var configSource: NodeConfigSource? { get { storage.optional(102, "configSource") } set { storage.set("configSource", newValue?.fieldJSON) } }
  package var externalID: String { get { storage.value(196, "externalID") } set { storage.putUnlessZero("externalID", newValue) } }
}

/// api.core.v1.NodeStatus
package struct NodeStatus: View {
  package static var type: TypeID { TypeID(index: 467) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var capacity: FieldMap<Quantity> { get { storage.value(68, "capacity") } set { storage.putUnlessZero("capacity", newValue) } }
  package var allocatable: FieldMap<Quantity> { get { storage.value(14, "allocatable") } set { storage.putUnlessZero("allocatable", newValue) } }
  package var phase: String { get { storage.value(426, "phase") } set { storage.putUnlessZero("phase", newValue) } }
  package var conditions: [NodeCondition] { get { storage.value(97, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
  package var addresses: [NodeAddress] { get { storage.value(9, "addresses") } set { storage.putUnlessZero("addresses", newValue) } }
  package var daemonEndpoints: NodeDaemonEndpoints { get { storage.value(130, "daemonEndpoints") } set { storage.put("daemonEndpoints", newValue) } }
  package var nodeInfo: NodeSystemInfo { get { storage.value(377, "nodeInfo") } set { storage.put("nodeInfo", newValue) } }
  package var images: [ContainerImage] { get { storage.value(266, "images") } set { storage.putUnlessZero("images", newValue) } }
  package var volumesInUse: [String] { get { storage.value(718, "volumesInUse") } set { storage.putUnlessZero("volumesInUse", newValue) } }
  package var volumesAttached: [AttachedVolume] { get { storage.value(717, "volumesAttached") } set { storage.putUnlessZero("volumesAttached", newValue) } }
  package var config: NodeConfigStatus? { get { storage.optional(98, "config") } set { storage.set("config", newValue?.fieldJSON) } }
  package var runtimeHandlers: [NodeRuntimeHandler] { get { storage.value(539, "runtimeHandlers") } set { storage.putUnlessZero("runtimeHandlers", newValue) } }
  package var features: NodeFeatures? { get { storage.optional(206, "features") } set { storage.set("features", newValue?.fieldJSON) } }
  package var declaredFeatures: [String] { get { storage.value(136, "declaredFeatures") } set { storage.putUnlessZero("declaredFeatures", newValue) } }
}

/// api.core.v1.NodeSwapStatus
package struct NodeSwapStatus: View {
  package static var type: TypeID { TypeID(index: 468) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var capacity: Int? { get { storage.optional(68, "capacity") } set { storage.set("capacity", newValue?.fieldJSON) } }
}

/// api.core.v1.NodeSystemInfo
package struct NodeSystemInfo: View {
  package static var type: TypeID { TypeID(index: 469) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var machineID: String { get { storage.value(328, "machineID") } set { storage.put("machineID", newValue) } }
  package var systemUUID: String { get { storage.value(639, "systemUUID") } set { storage.put("systemUUID", newValue) } }
  package var bootID: String { get { storage.value(64, "bootID") } set { storage.put("bootID", newValue) } }
  package var kernelVersion: String { get { storage.value(290, "kernelVersion") } set { storage.put("kernelVersion", newValue) } }
  package var osImage: String { get { storage.value(409, "osImage") } set { storage.put("osImage", newValue) } }
  package var containerRuntimeVersion: String { get { storage.value(111, "containerRuntimeVersion") } set { storage.put("containerRuntimeVersion", newValue) } }
  package var kubeletVersion: String { get { storage.value(299, "kubeletVersion") } set { storage.put("kubeletVersion", newValue) } }
  package var kubeProxyVersion: String { get { storage.value(296, "kubeProxyVersion") } set { storage.put("kubeProxyVersion", newValue) } }
  package var operatingSystem: String { get { storage.value(402, "operatingSystem") } set { storage.put("operatingSystem", newValue) } }
  package var architecture: String { get { storage.value(34, "architecture") } set { storage.put("architecture", newValue) } }
  package var swap: NodeSwapStatus? { get { storage.optional(636, "swap") } set { storage.set("swap", newValue?.fieldJSON) } }
}

/// api.core.v1.ObjectFieldSelector
package struct ObjectFieldSelector: View {
  package static var type: TypeID { TypeID(index: 470) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var fieldPath: String { get { storage.value(207, "fieldPath") } set { storage.put("fieldPath", newValue) } }
}

/// api.core.v1.ObjectReference
package struct ObjectReference: View {
  package static var type: TypeID { TypeID(index: 471) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var namespace: String { get { storage.value(365, "namespace") } set { storage.putUnlessZero("namespace", newValue) } }
  package var name: String { get { storage.value(362, "name") } set { storage.putUnlessZero("name", newValue) } }
  package var uid: String { get { storage.value(675, "uid") } set { storage.putUnlessZero("uid", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var resourceVersion: String { get { storage.value(521, "resourceVersion") } set { storage.putUnlessZero("resourceVersion", newValue) } }
  package var fieldPath: String { get { storage.value(207, "fieldPath") } set { storage.putUnlessZero("fieldPath", newValue) } }
}

/// api.core.v1.PersistentVolume
package struct PersistentVolume: ResourceView {
  package static var type: TypeID { TypeID(index: 472) }
  package static let groupVersionKind = GroupVersionKind(group: "", version: "v1", kind: "PersistentVolume")
  package static let resource = GroupVersionResource(group: "", version: "v1", resource: "persistentvolumes")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: PersistentVolumeSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: PersistentVolumeStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.core.v1.PersistentVolumeClaim
package struct PersistentVolumeClaim: ResourceView {
  package static var type: TypeID { TypeID(index: 473) }
  package static let groupVersionKind = GroupVersionKind(group: "", version: "v1", kind: "PersistentVolumeClaim")
  package static let resource = GroupVersionResource(group: "", version: "v1", resource: "persistentvolumeclaims")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: PersistentVolumeClaimSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: PersistentVolumeClaimStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.core.v1.PersistentVolumeClaimCondition
package struct PersistentVolumeClaimCondition: View {
  package static var type: TypeID { TypeID(index: 474) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var status: ConditionStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
  package var lastProbeTime: Timestamp? { get { storage.optional(306, "lastProbeTime") } set { storage.set("lastProbeTime", newValue?.fieldJSON) } }
  package var lastTransitionTime: Timestamp? { get { storage.optional(312, "lastTransitionTime") } set { storage.set("lastTransitionTime", newValue?.fieldJSON) } }
  package var reason: String { get { storage.value(486, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var message: String { get { storage.value(346, "message") } set { storage.putUnlessZero("message", newValue) } }
}

/// api.core.v1.PersistentVolumeClaimSpec
package struct PersistentVolumeClaimSpec: View {
  package static var type: TypeID { TypeID(index: 476) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var accessModes: [String] { get { storage.value(1, "accessModes") } set { storage.putUnlessZero("accessModes", newValue) } }
  package var selector: LabelSelectorSpec? { get { storage.optional(567, "selector") } set { storage.set("selector", newValue?.fieldJSON) } }
  package var resources: VolumeResourceRequirements { get { storage.value(522, "resources") } set { storage.put("resources", newValue) } }
  package var volumeName: String { get { storage.value(712, "volumeName") } set { storage.putUnlessZero("volumeName", newValue) } }
  package var storageClassName: String? { get { storage.optional(610, "storageClassName") } set { storage.set("storageClassName", newValue?.fieldJSON) } }
  package var volumeMode: String? { get { storage.optional(710, "volumeMode") } set { storage.set("volumeMode", newValue?.fieldJSON) } }
  package var dataSource: TypedLocalObjectReference? { get { storage.optional(132, "dataSource") } set { storage.set("dataSource", newValue?.fieldJSON) } }
  package var dataSourceRef: TypedObjectReference? { get { storage.optional(133, "dataSourceRef") } set { storage.set("dataSourceRef", newValue?.fieldJSON) } }
  package var volumeAttributesClassName: String? { get { storage.optional(702, "volumeAttributesClassName") } set { storage.set("volumeAttributesClassName", newValue?.fieldJSON) } }
}

/// api.core.v1.PersistentVolumeClaimStatus
package struct PersistentVolumeClaimStatus: View {
  package static var type: TypeID { TypeID(index: 477) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var phase: String { get { storage.value(426, "phase") } set { storage.putUnlessZero("phase", newValue) } }
  package var accessModes: [String] { get { storage.value(1, "accessModes") } set { storage.putUnlessZero("accessModes", newValue) } }
  package var capacity: FieldMap<Quantity> { get { storage.value(68, "capacity") } set { storage.putUnlessZero("capacity", newValue) } }
  package var conditions: [PersistentVolumeClaimCondition] { get { storage.value(97, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
  package var allocatedResources: FieldMap<Quantity> { get { storage.value(17, "allocatedResources") } set { storage.putUnlessZero("allocatedResources", newValue) } }
  package var allocatedResourceStatuses: FieldMap<String> { get { storage.value(16, "allocatedResourceStatuses") } set { storage.putUnlessZero("allocatedResourceStatuses", newValue) } }
  package var currentVolumeAttributesClassName: String? { get { storage.optional(129, "currentVolumeAttributesClassName") } set { storage.set("currentVolumeAttributesClassName", newValue?.fieldJSON) } }
  package var modifyVolumeStatus: ModifyVolumeStatus? { get { storage.optional(357, "modifyVolumeStatus") } set { storage.set("modifyVolumeStatus", newValue?.fieldJSON) } }
}

/// api.core.v1.PersistentVolumeClaimTemplate
package struct PersistentVolumeClaimTemplate: View {
  package static var type: TypeID { TypeID(index: 478) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: PersistentVolumeClaimSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
}

/// api.core.v1.PersistentVolumeClaimVolumeSource
package struct PersistentVolumeClaimVolumeSource: View {
  package static var type: TypeID { TypeID(index: 479) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var claimName: String { get { storage.value(80, "claimName") } set { storage.put("claimName", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
}

/// api.core.v1.PersistentVolumeSpec
package struct PersistentVolumeSpec: View {
  package static var type: TypeID { TypeID(index: 482) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var capacity: FieldMap<Quantity> { get { storage.value(68, "capacity") } set { storage.putUnlessZero("capacity", newValue) } }
  package var gcePersistentDisk: GCEPersistentDiskVolumeSource? { get { storage.optional(226, "gcePersistentDisk") } set { storage.set("gcePersistentDisk", newValue?.fieldJSON) } }
  package var awsElasticBlockStore: AWSElasticBlockStoreVolumeSource? { get { storage.optional(50, "awsElasticBlockStore") } set { storage.set("awsElasticBlockStore", newValue?.fieldJSON) } }
  package var hostPath: HostPathVolumeSource? { get { storage.optional(251, "hostPath") } set { storage.set("hostPath", newValue?.fieldJSON) } }
  package var glusterfs: GlusterfsPersistentVolumeSource? { get { storage.optional(231, "glusterfs") } set { storage.set("glusterfs", newValue?.fieldJSON) } }
  package var nfs: NFSVolumeSource? { get { storage.optional(369, "nfs") } set { storage.set("nfs", newValue?.fieldJSON) } }
  package var rbd: RBDPersistentVolumeSource? { get { storage.optional(479, "rbd") } set { storage.set("rbd", newValue?.fieldJSON) } }
  package var iscsi: ISCSIPersistentVolumeSource? { get { storage.optional(286, "iscsi") } set { storage.set("iscsi", newValue?.fieldJSON) } }
  package var cinder: CinderPersistentVolumeSource? { get { storage.optional(79, "cinder") } set { storage.set("cinder", newValue?.fieldJSON) } }
  package var cephfs: CephFSPersistentVolumeSource? { get { storage.optional(71, "cephfs") } set { storage.set("cephfs", newValue?.fieldJSON) } }
  package var fc: FCVolumeSource? { get { storage.optional(205, "fc") } set { storage.set("fc", newValue?.fieldJSON) } }
  package var flocker: FlockerVolumeSource? { get { storage.optional(216, "flocker") } set { storage.set("flocker", newValue?.fieldJSON) } }
  package var flexVolume: FlexPersistentVolumeSource? { get { storage.optional(215, "flexVolume") } set { storage.set("flexVolume", newValue?.fieldJSON) } }
  package var azureFile: AzureFilePersistentVolumeSource? { get { storage.optional(52, "azureFile") } set { storage.set("azureFile", newValue?.fieldJSON) } }
  package var vsphereVolume: VsphereVirtualDiskVolumeSource? { get { storage.optional(719, "vsphereVolume") } set { storage.set("vsphereVolume", newValue?.fieldJSON) } }
  package var quobyte: QuobyteVolumeSource? { get { storage.optional(477, "quobyte") } set { storage.set("quobyte", newValue?.fieldJSON) } }
  package var azureDisk: AzureDiskVolumeSource? { get { storage.optional(51, "azureDisk") } set { storage.set("azureDisk", newValue?.fieldJSON) } }
  package var photonPersistentDisk: PhotonPersistentDiskVolumeSource? { get { storage.optional(427, "photonPersistentDisk") } set { storage.set("photonPersistentDisk", newValue?.fieldJSON) } }
  package var portworxVolume: PortworxVolumeSource? { get { storage.optional(452, "portworxVolume") } set { storage.set("portworxVolume", newValue?.fieldJSON) } }
  package var scaleIO: ScaleIOPersistentVolumeSource? { get { storage.optional(541, "scaleIO") } set { storage.set("scaleIO", newValue?.fieldJSON) } }
  package var local: LocalVolumeSource? { get { storage.optional(325, "local") } set { storage.set("local", newValue?.fieldJSON) } }
  package var storageos: StorageOSPersistentVolumeSource? { get { storage.optional(615, "storageos") } set { storage.set("storageos", newValue?.fieldJSON) } }
  package var csi: CSIPersistentVolumeSource? { get { storage.optional(122, "csi") } set { storage.set("csi", newValue?.fieldJSON) } }
  package var accessModes: [String] { get { storage.value(1, "accessModes") } set { storage.putUnlessZero("accessModes", newValue) } }
  package var claimRef: ObjectReference? { get { storage.optional(81, "claimRef") } set { storage.set("claimRef", newValue?.fieldJSON) } }
  package var persistentVolumeReclaimPolicy: String { get { storage.value(425, "persistentVolumeReclaimPolicy") } set { storage.putUnlessZero("persistentVolumeReclaimPolicy", newValue) } }
  package var storageClassName: String { get { storage.value(610, "storageClassName") } set { storage.putUnlessZero("storageClassName", newValue) } }
  package var mountOptions: [String] { get { storage.value(359, "mountOptions") } set { storage.putUnlessZero("mountOptions", newValue) } }
  package var volumeMode: String? { get { storage.optional(710, "volumeMode") } set { storage.set("volumeMode", newValue?.fieldJSON) } }
  package var nodeAffinity: VolumeNodeAffinity? { get { storage.optional(370, "nodeAffinity") } set { storage.set("nodeAffinity", newValue?.fieldJSON) } }
  package var volumeAttributesClassName: String? { get { storage.optional(702, "volumeAttributesClassName") } set { storage.set("volumeAttributesClassName", newValue?.fieldJSON) } }
}

/// api.core.v1.PersistentVolumeStatus
package struct PersistentVolumeStatus: View {
  package static var type: TypeID { TypeID(index: 483) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var phase: String { get { storage.value(426, "phase") } set { storage.putUnlessZero("phase", newValue) } }
  package var message: String { get { storage.value(346, "message") } set { storage.putUnlessZero("message", newValue) } }
  package var reason: String { get { storage.value(486, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var lastPhaseTransitionTime: Timestamp? { get { storage.optional(305, "lastPhaseTransitionTime") } set { storage.set("lastPhaseTransitionTime", newValue?.fieldJSON) } }
}

/// api.core.v1.PhotonPersistentDiskVolumeSource
package struct PhotonPersistentDiskVolumeSource: View {
  package static var type: TypeID { TypeID(index: 484) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var pdID: String { get { storage.value(418, "pdID") } set { storage.put("pdID", newValue) } }
  package var fsType: String { get { storage.value(223, "fsType") } set { storage.putUnlessZero("fsType", newValue) } }
}

/// api.core.v1.Pod
package struct Pod: ResourceView {
  package static var type: TypeID { TypeID(index: 485) }
  package static let groupVersionKind = GroupVersionKind(group: "", version: "v1", kind: "Pod")
  package static let resource = GroupVersionResource(group: "", version: "v1", resource: "pods")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: PodSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: PodStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.core.v1.PodAffinity
package struct PodAffinity: View {
  package static var type: TypeID { TypeID(index: 486) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var requiredDuringSchedulingIgnoredDuringExecution: [PodAffinityTerm] { get { storage.value(504, "requiredDuringSchedulingIgnoredDuringExecution") } set { storage.putUnlessZero("requiredDuringSchedulingIgnoredDuringExecution", newValue) } }
  package var preferredDuringSchedulingIgnoredDuringExecution: [WeightedPodAffinityTerm] { get { storage.value(458, "preferredDuringSchedulingIgnoredDuringExecution") } set { storage.putUnlessZero("preferredDuringSchedulingIgnoredDuringExecution", newValue) } }
}

/// api.core.v1.PodAffinityTerm
package struct PodAffinityTerm: View {
  package static var type: TypeID { TypeID(index: 487) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var labelSelector: LabelSelectorSpec? { get { storage.optional(300, "labelSelector") } set { storage.set("labelSelector", newValue?.fieldJSON) } }
  package var namespaces: [String] { get { storage.value(367, "namespaces") } set { storage.putUnlessZero("namespaces", newValue) } }
  package var topologyKey: String { get { storage.value(667, "topologyKey") } set { storage.put("topologyKey", newValue) } }
  package var namespaceSelector: LabelSelectorSpec? { get { storage.optional(366, "namespaceSelector") } set { storage.set("namespaceSelector", newValue?.fieldJSON) } }
  package var matchLabelKeys: [String] { get { storage.value(335, "matchLabelKeys") } set { storage.putUnlessZero("matchLabelKeys", newValue) } }
  package var mismatchLabelKeys: [String] { get { storage.value(355, "mismatchLabelKeys") } set { storage.putUnlessZero("mismatchLabelKeys", newValue) } }
}

/// api.core.v1.PodAntiAffinity
package struct PodAntiAffinity: View {
  package static var type: TypeID { TypeID(index: 488) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var requiredDuringSchedulingIgnoredDuringExecution: [PodAffinityTerm] { get { storage.value(504, "requiredDuringSchedulingIgnoredDuringExecution") } set { storage.putUnlessZero("requiredDuringSchedulingIgnoredDuringExecution", newValue) } }
  package var preferredDuringSchedulingIgnoredDuringExecution: [WeightedPodAffinityTerm] { get { storage.value(458, "preferredDuringSchedulingIgnoredDuringExecution") } set { storage.putUnlessZero("preferredDuringSchedulingIgnoredDuringExecution", newValue) } }
}

/// api.core.v1.PodCertificateProjection
package struct PodCertificateProjection: View {
  package static var type: TypeID { TypeID(index: 490) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var signerName: String { get { storage.value(588, "signerName") } set { storage.put("signerName", newValue) } }
  package var keyType: String { get { storage.value(293, "keyType") } set { storage.put("keyType", newValue) } }
  package var maxExpirationSeconds: Int? { get { storage.optional(338, "maxExpirationSeconds") } set { storage.set("maxExpirationSeconds", newValue?.fieldJSON) } }
  package var credentialBundlePath: String { get { storage.value(121, "credentialBundlePath") } set { storage.putUnlessZero("credentialBundlePath", newValue) } }
  package var keyPath: String { get { storage.value(292, "keyPath") } set { storage.putUnlessZero("keyPath", newValue) } }
  package var certificateChainPath: String { get { storage.value(74, "certificateChainPath") } set { storage.putUnlessZero("certificateChainPath", newValue) } }
  package var userAnnotations: FieldMap<String> { get { storage.value(688, "userAnnotations") } set { storage.putUnlessZero("userAnnotations", newValue) } }
}

/// api.core.v1.PodCondition
package struct PodCondition: View {
  package static var type: TypeID { TypeID(index: 491) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var observedGeneration: Int { get { storage.value(398, "observedGeneration") } set { storage.putUnlessZero("observedGeneration", newValue) } }
  package var status: ConditionStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
  package var lastProbeTime: Timestamp? { get { storage.optional(306, "lastProbeTime") } set { storage.set("lastProbeTime", newValue?.fieldJSON) } }
  package var lastTransitionTime: Timestamp? { get { storage.optional(312, "lastTransitionTime") } set { storage.set("lastTransitionTime", newValue?.fieldJSON) } }
  package var reason: String { get { storage.value(486, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var message: String { get { storage.value(346, "message") } set { storage.putUnlessZero("message", newValue) } }
}

/// api.core.v1.PodDNSConfig
package struct PodDNSConfig: View {
  package static var type: TypeID { TypeID(index: 492) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var nameservers: [String] { get { storage.value(364, "nameservers") } set { storage.putUnlessZero("nameservers", newValue) } }
  package var searches: [String] { get { storage.value(555, "searches") } set { storage.putUnlessZero("searches", newValue) } }
  package var options: [PodDNSConfigOption] { get { storage.value(405, "options") } set { storage.putUnlessZero("options", newValue) } }
}

/// api.core.v1.PodDNSConfigOption
package struct PodDNSConfigOption: View {
  package static var type: TypeID { TypeID(index: 493) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.putUnlessZero("name", newValue) } }
  package var value: String? { get { storage.optional(693, "value") } set { storage.set("value", newValue?.fieldJSON) } }
}

/// api.core.v1.PodExtendedResourceClaimStatus
package struct PodExtendedResourceClaimStatus: View {
  package static var type: TypeID { TypeID(index: 495) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var requestMappings: [ContainerExtendedResourceRequest] { get { storage.value(499, "requestMappings") } set { storage.put("requestMappings", newValue) } }
  package var resourceClaimName: String { get { storage.value(512, "resourceClaimName") } set { storage.put("resourceClaimName", newValue) } }
}

/// api.core.v1.PodIP
package struct PodIP: View {
  package static var type: TypeID { TypeID(index: 496) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var ip: String { get { storage.value(279, "ip") } set { storage.put("ip", newValue) } }
}

/// api.core.v1.PodOS
package struct PodOS: View {
  package static var type: TypeID { TypeID(index: 499) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
}

/// api.core.v1.PodReadinessGate
package struct PodReadinessGate: View {
  package static var type: TypeID { TypeID(index: 502) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var conditionType: String { get { storage.value(96, "conditionType") } set { storage.put("conditionType", newValue) } }
}

/// api.core.v1.PodResourceClaim
package struct PodResourceClaim: View {
  package static var type: TypeID { TypeID(index: 503) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var resourceClaimName: String? { get { storage.optional(512, "resourceClaimName") } set { storage.set("resourceClaimName", newValue?.fieldJSON) } }
  package var resourceClaimTemplateName: String? { get { storage.optional(514, "resourceClaimTemplateName") } set { storage.set("resourceClaimTemplateName", newValue?.fieldJSON) } }
}

/// api.core.v1.PodResourceClaimStatus
package struct PodResourceClaimStatus: View {
  package static var type: TypeID { TypeID(index: 504) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var resourceClaimName: String? { get { storage.optional(512, "resourceClaimName") } set { storage.set("resourceClaimName", newValue?.fieldJSON) } }
}

/// api.core.v1.PodSchedulingGate
package struct PodSchedulingGate: View {
  package static var type: TypeID { TypeID(index: 505) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
}

/// api.core.v1.PodSchedulingGroup
package struct PodSchedulingGroup: View {
  package static var type: TypeID { TypeID(index: 506) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var podGroupName: String { get { storage.value(436, "podGroupName") } set { storage.putUnlessZero("podGroupName", newValue) } }
}

/// api.core.v1.PodSecurityContext
package struct PodSecurityContext: View {
  package static var type: TypeID { TypeID(index: 507) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var seLinuxOptions: SELinuxOptions? { get { storage.optional(554, "seLinuxOptions") } set { storage.set("seLinuxOptions", newValue?.fieldJSON) } }
  package var windowsOptions: WindowsSecurityContextOptions? { get { storage.optional(725, "windowsOptions") } set { storage.set("windowsOptions", newValue?.fieldJSON) } }
  package var runAsUser: Int? { get { storage.optional(535, "runAsUser") } set { storage.set("runAsUser", newValue?.fieldJSON) } }
  package var runAsGroup: Int? { get { storage.optional(533, "runAsGroup") } set { storage.set("runAsGroup", newValue?.fieldJSON) } }
  package var runAsNonRoot: Bool? { get { storage.optional(534, "runAsNonRoot") } set { storage.set("runAsNonRoot", newValue?.fieldJSON) } }
  package var supplementalGroups: [Int] { get { storage.value(633, "supplementalGroups") } set { storage.putUnlessZero("supplementalGroups", newValue) } }
  package var supplementalGroupsPolicy: String? { get { storage.optional(634, "supplementalGroupsPolicy") } set { storage.set("supplementalGroupsPolicy", newValue?.fieldJSON) } }
  package var fsGroup: Int? { get { storage.optional(220, "fsGroup") } set { storage.set("fsGroup", newValue?.fieldJSON) } }
  package var sysctls: [Sysctl] { get { storage.value(637, "sysctls") } set { storage.putUnlessZero("sysctls", newValue) } }
  package var fsGroupChangePolicy: String? { get { storage.optional(221, "fsGroupChangePolicy") } set { storage.set("fsGroupChangePolicy", newValue?.fieldJSON) } }
  package var seccompProfile: SeccompProfile? { get { storage.optional(556, "seccompProfile") } set { storage.set("seccompProfile", newValue?.fieldJSON) } }
  package var appArmorProfile: AppArmorProfile? { get { storage.optional(32, "appArmorProfile") } set { storage.set("appArmorProfile", newValue?.fieldJSON) } }
  package var seLinuxChangePolicy: String? { get { storage.optional(552, "seLinuxChangePolicy") } set { storage.set("seLinuxChangePolicy", newValue?.fieldJSON) } }
}

/// api.core.v1.PodSpec
package struct PodSpec: View {
  package static var type: TypeID { TypeID(index: 509) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var volumes: [Volume] { get { storage.value(716, "volumes") } set { storage.putUnlessZero("volumes", newValue) } }
  package var initContainers: [Container] { get { storage.value(270, "initContainers") } set { storage.putUnlessZero("initContainers", newValue) } }
  package var containers: [Container] { get { storage.value(113, "containers") } set { storage.put("containers", newValue) } }
  package var ephemeralContainers: [EphemeralContainer] { get { storage.value(179, "ephemeralContainers") } set { storage.putUnlessZero("ephemeralContainers", newValue) } }
  package var restartPolicy: RestartPolicy { get { storage.value(524, "restartPolicy") } set { storage.putUnlessZero("restartPolicy", newValue) } }
  package var terminationGracePeriodSeconds: Int? { get { storage.optional(654, "terminationGracePeriodSeconds") } set { storage.set("terminationGracePeriodSeconds", newValue?.fieldJSON) } }
  package var activeDeadlineSeconds: Int? { get { storage.optional(5, "activeDeadlineSeconds") } set { storage.set("activeDeadlineSeconds", newValue?.fieldJSON) } }
  package var dnsPolicy: String { get { storage.value(161, "dnsPolicy") } set { storage.putUnlessZero("dnsPolicy", newValue) } }
  package var nodeSelector: FieldMap<String> { get { storage.value(381, "nodeSelector") } set { storage.putUnlessZero("nodeSelector", newValue) } }
  package var serviceAccountName: String { get { storage.value(574, "serviceAccountName") } set { storage.putUnlessZero("serviceAccountName", newValue) } }
  package var serviceAccount: String { get { storage.value(573, "serviceAccount") } set { storage.putUnlessZero("serviceAccount", newValue) } }
  package var automountServiceAccountToken: Bool? { get { storage.optional(46, "automountServiceAccountToken") } set { storage.set("automountServiceAccountToken", newValue?.fieldJSON) } }
  package var nodeName: String { get { storage.value(378, "nodeName") } set { storage.putUnlessZero("nodeName", newValue) } }
  package var hostNetwork: Bool { get { storage.value(249, "hostNetwork") } set { storage.putUnlessZero("hostNetwork", newValue) } }
  package var hostPID: Bool { get { storage.value(250, "hostPID") } set { storage.putUnlessZero("hostPID", newValue) } }
  package var hostIPC: Bool { get { storage.value(247, "hostIPC") } set { storage.putUnlessZero("hostIPC", newValue) } }
  package var shareProcessNamespace: Bool? { get { storage.optional(585, "shareProcessNamespace") } set { storage.set("shareProcessNamespace", newValue?.fieldJSON) } }
  package var securityContext: PodSecurityContext? { get { storage.optional(565, "securityContext") } set { storage.set("securityContext", newValue?.fieldJSON) } }
  package var imagePullSecrets: [LocalObjectReference] { get { storage.value(264, "imagePullSecrets") } set { storage.putUnlessZero("imagePullSecrets", newValue) } }
  package var hostname: String { get { storage.value(255, "hostname") } set { storage.putUnlessZero("hostname", newValue) } }
  package var subdomain: String { get { storage.value(623, "subdomain") } set { storage.putUnlessZero("subdomain", newValue) } }
  package var affinity: Affinity? { get { storage.optional(11, "affinity") } set { storage.set("affinity", newValue?.fieldJSON) } }
  package var schedulerName: String { get { storage.value(545, "schedulerName") } set { storage.putUnlessZero("schedulerName", newValue) } }
  package var tolerations: [Toleration] { get { storage.value(666, "tolerations") } set { storage.putUnlessZero("tolerations", newValue) } }
  package var hostAliases: [HostAlias] { get { storage.value(245, "hostAliases") } set { storage.putUnlessZero("hostAliases", newValue) } }
  package var priorityClassName: String { get { storage.value(463, "priorityClassName") } set { storage.putUnlessZero("priorityClassName", newValue) } }
  package var priority: Int? { get { storage.optional(462, "priority") } set { storage.set("priority", newValue?.fieldJSON) } }
  package var dnsConfig: PodDNSConfig? { get { storage.optional(160, "dnsConfig") } set { storage.set("dnsConfig", newValue?.fieldJSON) } }
  package var readinessGates: [PodReadinessGate] { get { storage.value(482, "readinessGates") } set { storage.putUnlessZero("readinessGates", newValue) } }
  package var runtimeClassName: String? { get { storage.optional(538, "runtimeClassName") } set { storage.set("runtimeClassName", newValue?.fieldJSON) } }
  package var enableServiceLinks: Bool? { get { storage.optional(171, "enableServiceLinks") } set { storage.set("enableServiceLinks", newValue?.fieldJSON) } }
  package var preemptionPolicy: String? { get { storage.optional(456, "preemptionPolicy") } set { storage.set("preemptionPolicy", newValue?.fieldJSON) } }
  package var overhead: FieldMap<Quantity> { get { storage.value(410, "overhead") } set { storage.putUnlessZero("overhead", newValue) } }
  package var topologySpreadConstraints: [TopologySpreadConstraint] { get { storage.value(669, "topologySpreadConstraints") } set { storage.putUnlessZero("topologySpreadConstraints", newValue) } }
  package var setHostnameAsFQDN: Bool? { get { storage.optional(582, "setHostnameAsFQDN") } set { storage.set("setHostnameAsFQDN", newValue?.fieldJSON) } }
  package var os: PodOS? { get { storage.optional(408, "os") } set { storage.set("os", newValue?.fieldJSON) } }
  package var hostUsers: Bool? { get { storage.optional(254, "hostUsers") } set { storage.set("hostUsers", newValue?.fieldJSON) } }
  package var schedulingGates: [PodSchedulingGate] { get { storage.value(546, "schedulingGates") } set { storage.putUnlessZero("schedulingGates", newValue) } }
  package var resourceClaims: [PodResourceClaim] { get { storage.value(515, "resourceClaims") } set { storage.putUnlessZero("resourceClaims", newValue) } }
  package var resources: ResourceRequirements? { get { storage.optional(522, "resources") } set { storage.set("resources", newValue?.fieldJSON) } }
  package var hostnameOverride: String? { get { storage.optional(256, "hostnameOverride") } set { storage.set("hostnameOverride", newValue?.fieldJSON) } }
  package var schedulingGroup: PodSchedulingGroup? { get { storage.optional(547, "schedulingGroup") } set { storage.set("schedulingGroup", newValue?.fieldJSON) } }
}

/// api.core.v1.PodStatus
package struct PodStatus: View {
  package static var type: TypeID { TypeID(index: 510) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var observedGeneration: Int { get { storage.value(398, "observedGeneration") } set { storage.putUnlessZero("observedGeneration", newValue) } }
  package var phase: PodPhase { get { storage.value(426, "phase") } set { storage.putUnlessZero("phase", newValue) } }
  package var conditions: [PodCondition] { get { storage.value(97, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
  package var message: String { get { storage.value(346, "message") } set { storage.putUnlessZero("message", newValue) } }
  package var reason: String { get { storage.value(486, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var nominatedNodeName: String { get { storage.value(387, "nominatedNodeName") } set { storage.putUnlessZero("nominatedNodeName", newValue) } }
  package var hostIP: String { get { storage.value(246, "hostIP") } set { storage.putUnlessZero("hostIP", newValue) } }
  package var hostIPs: [HostIP] { get { storage.value(248, "hostIPs") } set { storage.putUnlessZero("hostIPs", newValue) } }
  package var podIP: String { get { storage.value(437, "podIP") } set { storage.putUnlessZero("podIP", newValue) } }
  package var podIPs: [PodIP] { get { storage.value(438, "podIPs") } set { storage.putUnlessZero("podIPs", newValue) } }
  package var startTime: Timestamp? { get { storage.optional(598, "startTime") } set { storage.set("startTime", newValue?.fieldJSON) } }
  package var initContainerStatuses: [ContainerStatus] { get { storage.value(269, "initContainerStatuses") } set { storage.putUnlessZero("initContainerStatuses", newValue) } }
  package var containerStatuses: [ContainerStatus] { get { storage.value(112, "containerStatuses") } set { storage.putUnlessZero("containerStatuses", newValue) } }
  package var qosClass: String { get { storage.value(476, "qosClass") } set { storage.putUnlessZero("qosClass", newValue) } }
  package var ephemeralContainerStatuses: [ContainerStatus] { get { storage.value(178, "ephemeralContainerStatuses") } set { storage.putUnlessZero("ephemeralContainerStatuses", newValue) } }
  package var resize: String { get { storage.value(508, "resize") } set { storage.putUnlessZero("resize", newValue) } }
  package var resourceClaimStatuses: [PodResourceClaimStatus] { get { storage.value(513, "resourceClaimStatuses") } set { storage.putUnlessZero("resourceClaimStatuses", newValue) } }
  package var extendedResourceClaimStatus: PodExtendedResourceClaimStatus? { get { storage.optional(193, "extendedResourceClaimStatus") } set { storage.set("extendedResourceClaimStatus", newValue?.fieldJSON) } }
  package var allocatedResources: FieldMap<Quantity> { get { storage.value(17, "allocatedResources") } set { storage.putUnlessZero("allocatedResources", newValue) } }
  package var resources: ResourceRequirements? { get { storage.optional(522, "resources") } set { storage.set("resources", newValue?.fieldJSON) } }
  package var nodeAllocatableResourceClaimStatuses: [NodeAllocatableResourceClaimStatus] { get { storage.value(372, "nodeAllocatableResourceClaimStatuses") } set { storage.putUnlessZero("nodeAllocatableResourceClaimStatuses", newValue) } }
}

/// api.core.v1.PodTemplateSpec
package struct PodTemplateSpec: View {
  package static var type: TypeID { TypeID(index: 514) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: PodSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
}

/// api.core.v1.PortStatus
package struct PortStatus: View {
  package static var type: TypeID { TypeID(index: 515) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var port: Int { get { storage.value(449, "port") } set { storage.put("port", newValue) } }
  package var `protocol`: String { get { storage.value(471, "protocol") } set { storage.put("protocol", newValue) } }
  package var error: String? { get { storage.optional(180, "error") } set { storage.set("error", newValue?.fieldJSON) } }
}

/// api.core.v1.PortworxVolumeSource
package struct PortworxVolumeSource: View {
  package static var type: TypeID { TypeID(index: 516) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var volumeID: String { get { storage.value(708, "volumeID") } set { storage.put("volumeID", newValue) } }
  package var fsType: String { get { storage.value(223, "fsType") } set { storage.putUnlessZero("fsType", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
}

/// api.core.v1.PreferredSchedulingTerm
package struct PreferredSchedulingTerm: View {
  package static var type: TypeID { TypeID(index: 519) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var weight: Int { get { storage.value(721, "weight") } set { storage.put("weight", newValue) } }
  package var preference: NodeSelectorTerm { get { storage.value(457, "preference") } set { storage.put("preference", newValue) } }
}

/// api.core.v1.Probe
package struct Probe: View {
  package static var type: TypeID { TypeID(index: 520) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var exec: ExecAction? { get { storage.optional(186, "exec") } set { storage.set("exec", newValue?.fieldJSON) } }
  package var httpGet: HTTPGetAction? { get { storage.optional(258, "httpGet") } set { storage.set("httpGet", newValue?.fieldJSON) } }
  package var tcpSocket: TCPSocketAction? { get { storage.optional(648, "tcpSocket") } set { storage.set("tcpSocket", newValue?.fieldJSON) } }
  package var grpc: GRPCAction? { get { storage.optional(237, "grpc") } set { storage.set("grpc", newValue?.fieldJSON) } }
  package var initialDelaySeconds: Int { get { storage.value(271, "initialDelaySeconds") } set { storage.putUnlessZero("initialDelaySeconds", newValue) } }
  package var timeoutSeconds: Int { get { storage.value(660, "timeoutSeconds") } set { storage.putUnlessZero("timeoutSeconds", newValue) } }
  package var periodSeconds: Int { get { storage.value(421, "periodSeconds") } set { storage.putUnlessZero("periodSeconds", newValue) } }
  package var successThreshold: Int { get { storage.value(631, "successThreshold") } set { storage.putUnlessZero("successThreshold", newValue) } }
  package var failureThreshold: Int { get { storage.value(204, "failureThreshold") } set { storage.putUnlessZero("failureThreshold", newValue) } }
  package var terminationGracePeriodSeconds: Int? { get { storage.optional(654, "terminationGracePeriodSeconds") } set { storage.set("terminationGracePeriodSeconds", newValue?.fieldJSON) } }
}

/// api.core.v1.ProjectedVolumeSource
package struct ProjectedVolumeSource: View {
  package static var type: TypeID { TypeID(index: 522) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var sources: [VolumeProjection] { get { storage.value(593, "sources") } set { storage.putUnlessZero("sources", newValue) } }
  package var defaultMode: Int? { get { storage.optional(138, "defaultMode") } set { storage.set("defaultMode", newValue?.fieldJSON) } }
}

/// api.core.v1.QuobyteVolumeSource
package struct QuobyteVolumeSource: View {
  package static var type: TypeID { TypeID(index: 523) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var registry: String { get { storage.value(491, "registry") } set { storage.put("registry", newValue) } }
  package var volume: String { get { storage.value(700, "volume") } set { storage.put("volume", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
  package var user: String { get { storage.value(687, "user") } set { storage.putUnlessZero("user", newValue) } }
  package var group: String { get { storage.value(235, "group") } set { storage.putUnlessZero("group", newValue) } }
  package var tenant: String { get { storage.value(650, "tenant") } set { storage.putUnlessZero("tenant", newValue) } }
}

/// api.core.v1.RBDPersistentVolumeSource
package struct RBDPersistentVolumeSource: View {
  package static var type: TypeID { TypeID(index: 524) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var monitors: [String] { get { storage.value(358, "monitors") } set { storage.put("monitors", newValue) } }
  package var image: String { get { storage.value(261, "image") } set { storage.put("image", newValue) } }
  package var fsType: String { get { storage.value(223, "fsType") } set { storage.putUnlessZero("fsType", newValue) } }
  package var pool: String { get { storage.value(448, "pool") } set { storage.putUnlessZero("pool", newValue) } }
  package var user: String { get { storage.value(687, "user") } set { storage.putUnlessZero("user", newValue) } }
  package var keyring: String { get { storage.value(294, "keyring") } set { storage.putUnlessZero("keyring", newValue) } }
  package var secretRef: SecretReference? { get { storage.optional(563, "secretRef") } set { storage.set("secretRef", newValue?.fieldJSON) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
}

/// api.core.v1.RBDVolumeSource
package struct RBDVolumeSource: View {
  package static var type: TypeID { TypeID(index: 525) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var monitors: [String] { get { storage.value(358, "monitors") } set { storage.put("monitors", newValue) } }
  package var image: String { get { storage.value(261, "image") } set { storage.put("image", newValue) } }
  package var fsType: String { get { storage.value(223, "fsType") } set { storage.putUnlessZero("fsType", newValue) } }
  package var pool: String { get { storage.value(448, "pool") } set { storage.putUnlessZero("pool", newValue) } }
  package var user: String { get { storage.value(687, "user") } set { storage.putUnlessZero("user", newValue) } }
  package var keyring: String { get { storage.value(294, "keyring") } set { storage.putUnlessZero("keyring", newValue) } }
  package var secretRef: LocalObjectReference? { get { storage.optional(563, "secretRef") } set { storage.set("secretRef", newValue?.fieldJSON) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
}

/// api.core.v1.ReplicationController
package struct ReplicationController: ResourceView {
  package static var type: TypeID { TypeID(index: 527) }
  package static let groupVersionKind = GroupVersionKind(group: "", version: "v1", kind: "ReplicationController")
  package static let resource = GroupVersionResource(group: "", version: "v1", resource: "replicationcontrollers")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: ReplicationControllerSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: ReplicationControllerStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.core.v1.ReplicationControllerCondition
package struct ReplicationControllerCondition: View {
  package static var type: TypeID { TypeID(index: 528) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var status: ConditionStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
  package var lastTransitionTime: Timestamp? { get { storage.optional(312, "lastTransitionTime") } set { storage.set("lastTransitionTime", newValue?.fieldJSON) } }
  package var reason: String { get { storage.value(486, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var message: String { get { storage.value(346, "message") } set { storage.putUnlessZero("message", newValue) } }
}

/// api.core.v1.ReplicationControllerSpec
package struct ReplicationControllerSpec: View {
  package static var type: TypeID { TypeID(index: 530) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var replicas: Int? { get { storage.optional(494, "replicas") } set { storage.set("replicas", newValue?.fieldJSON) } }
  package var minReadySeconds: Int { get { storage.value(353, "minReadySeconds") } set { storage.putUnlessZero("minReadySeconds", newValue) } }
  package var selector: FieldMap<String> { get { storage.value(567, "selector") } set { storage.putUnlessZero("selector", newValue) } }
  package var template: PodTemplateSpec? { get { storage.optional(649, "template") } set { storage.set("template", newValue?.fieldJSON) } }
}

/// api.core.v1.ReplicationControllerStatus
package struct ReplicationControllerStatus: View {
  package static var type: TypeID { TypeID(index: 531) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var replicas: Int { get { storage.value(494, "replicas") } set { storage.put("replicas", newValue) } }
  package var fullyLabeledReplicas: Int { get { storage.value(224, "fullyLabeledReplicas") } set { storage.putUnlessZero("fullyLabeledReplicas", newValue) } }
  package var readyReplicas: Int { get { storage.value(485, "readyReplicas") } set { storage.putUnlessZero("readyReplicas", newValue) } }
  package var availableReplicas: Int { get { storage.value(47, "availableReplicas") } set { storage.putUnlessZero("availableReplicas", newValue) } }
  package var observedGeneration: Int { get { storage.value(398, "observedGeneration") } set { storage.putUnlessZero("observedGeneration", newValue) } }
  package var conditions: [ReplicationControllerCondition] { get { storage.value(97, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
}

/// api.core.v1.ResourceClaim
package struct ContainerResourceClaim: View {
  package static var type: TypeID { TypeID(index: 532) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var request: String { get { storage.value(498, "request") } set { storage.putUnlessZero("request", newValue) } }
}

/// api.core.v1.ResourceFieldSelector
package struct ResourceFieldSelector: View {
  package static var type: TypeID { TypeID(index: 533) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var containerName: String { get { storage.value(108, "containerName") } set { storage.putUnlessZero("containerName", newValue) } }
  package var resource: String { get { storage.value(510, "resource") } set { storage.put("resource", newValue) } }
  package var divisor: Quantity? { get { storage.optional(159, "divisor") } set { storage.set("divisor", newValue?.fieldJSON) } }
}

/// api.core.v1.ResourceHealth
package struct ResourceHealth: View {
  package static var type: TypeID { TypeID(index: 534) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var resourceID: String { get { storage.value(517, "resourceID") } set { storage.put("resourceID", newValue) } }
  package var health: String { get { storage.value(240, "health") } set { storage.putUnlessZero("health", newValue) } }
  package var message: String { get { storage.value(346, "message") } set { storage.putUnlessZero("message", newValue) } }
}

/// api.core.v1.ResourceQuota
package struct ResourceQuota: ResourceView {
  package static var type: TypeID { TypeID(index: 535) }
  package static let groupVersionKind = GroupVersionKind(group: "", version: "v1", kind: "ResourceQuota")
  package static let resource = GroupVersionResource(group: "", version: "v1", resource: "resourcequotas")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: ResourceQuotaSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: ResourceQuotaStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.core.v1.ResourceQuotaSpec
package struct ResourceQuotaSpec: View {
  package static var type: TypeID { TypeID(index: 537) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var hard: FieldMap<Quantity> { get { storage.value(238, "hard") } set { storage.putUnlessZero("hard", newValue) } }
  package var scopes: [String] { get { storage.value(551, "scopes") } set { storage.putUnlessZero("scopes", newValue) } }
  package var scopeSelector: ScopeSelector? { get { storage.optional(550, "scopeSelector") } set { storage.set("scopeSelector", newValue?.fieldJSON) } }
}

/// api.core.v1.ResourceQuotaStatus
package struct ResourceQuotaStatus: View {
  package static var type: TypeID { TypeID(index: 538) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var hard: FieldMap<Quantity> { get { storage.value(238, "hard") } set { storage.putUnlessZero("hard", newValue) } }
  package var used: FieldMap<Quantity> { get { storage.value(686, "used") } set { storage.putUnlessZero("used", newValue) } }
}

/// api.core.v1.ResourceRequirements
package struct ResourceRequirements: View {
  package static var type: TypeID { TypeID(index: 539) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var limits: FieldMap<Quantity> { get { storage.value(318, "limits") } set { storage.putUnlessZero("limits", newValue) } }
  package var requests: FieldMap<Quantity> { get { storage.value(502, "requests") } set { storage.putUnlessZero("requests", newValue) } }
  package var claims: [ContainerResourceClaim] { get { storage.value(82, "claims") } set { storage.putUnlessZero("claims", newValue) } }
}

/// api.core.v1.ResourceStatus
package struct ResourceStatus: View {
  package static var type: TypeID { TypeID(index: 540) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var resources: [ResourceHealth] { get { storage.value(522, "resources") } set { storage.putUnlessZero("resources", newValue) } }
}

/// api.core.v1.SELinuxOptions
package struct SELinuxOptions: View {
  package static var type: TypeID { TypeID(index: 541) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var user: String { get { storage.value(687, "user") } set { storage.putUnlessZero("user", newValue) } }
  package var role: String { get { storage.value(529, "role") } set { storage.putUnlessZero("role", newValue) } }
  package var type: String { get { storage.value(674, "type") } set { storage.putUnlessZero("type", newValue) } }
  package var level: String { get { storage.value(316, "level") } set { storage.putUnlessZero("level", newValue) } }
}

/// api.core.v1.ScaleIOPersistentVolumeSource
package struct ScaleIOPersistentVolumeSource: View {
  package static var type: TypeID { TypeID(index: 542) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var gateway: String { get { storage.value(225, "gateway") } set { storage.put("gateway", newValue) } }
  package var system: String { get { storage.value(638, "system") } set { storage.put("system", newValue) } }
  package var secretRef: SecretReference? { get { storage.optional(563, "secretRef") } set { storage.set("secretRef", newValue?.fieldJSON) } }
  package var sslEnabled: Bool { get { storage.value(595, "sslEnabled") } set { storage.putUnlessZero("sslEnabled", newValue) } }
  package var protectionDomain: String { get { storage.value(470, "protectionDomain") } set { storage.putUnlessZero("protectionDomain", newValue) } }
  package var storagePool: String { get { storage.value(614, "storagePool") } set { storage.putUnlessZero("storagePool", newValue) } }
  package var storageMode: String { get { storage.value(611, "storageMode") } set { storage.putUnlessZero("storageMode", newValue) } }
  package var volumeName: String { get { storage.value(712, "volumeName") } set { storage.putUnlessZero("volumeName", newValue) } }
  package var fsType: String { get { storage.value(223, "fsType") } set { storage.putUnlessZero("fsType", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
}

/// api.core.v1.ScaleIOVolumeSource
package struct ScaleIOVolumeSource: View {
  package static var type: TypeID { TypeID(index: 543) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var gateway: String { get { storage.value(225, "gateway") } set { storage.put("gateway", newValue) } }
  package var system: String { get { storage.value(638, "system") } set { storage.put("system", newValue) } }
  package var secretRef: LocalObjectReference? { get { storage.optional(563, "secretRef") } set { storage.set("secretRef", newValue?.fieldJSON) } }
  package var sslEnabled: Bool { get { storage.value(595, "sslEnabled") } set { storage.putUnlessZero("sslEnabled", newValue) } }
  package var protectionDomain: String { get { storage.value(470, "protectionDomain") } set { storage.putUnlessZero("protectionDomain", newValue) } }
  package var storagePool: String { get { storage.value(614, "storagePool") } set { storage.putUnlessZero("storagePool", newValue) } }
  package var storageMode: String { get { storage.value(611, "storageMode") } set { storage.putUnlessZero("storageMode", newValue) } }
  package var volumeName: String { get { storage.value(712, "volumeName") } set { storage.putUnlessZero("volumeName", newValue) } }
  package var fsType: String { get { storage.value(223, "fsType") } set { storage.putUnlessZero("fsType", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
}

/// api.core.v1.ScopeSelector
package struct ScopeSelector: View {
  package static var type: TypeID { TypeID(index: 544) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var matchExpressions: [ScopedResourceSelectorRequirement] { get { storage.value(332, "matchExpressions") } set { storage.putUnlessZero("matchExpressions", newValue) } }
}

/// api.core.v1.ScopedResourceSelectorRequirement
package struct ScopedResourceSelectorRequirement: View {
  package static var type: TypeID { TypeID(index: 545) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var scopeName: String { get { storage.value(549, "scopeName") } set { storage.put("scopeName", newValue) } }
  package var `operator`: String { get { storage.value(403, "operator") } set { storage.put("operator", newValue) } }
  package var values: [String] { get { storage.value(695, "values") } set { storage.putUnlessZero("values", newValue) } }
}

/// api.core.v1.SeccompProfile
package struct SeccompProfile: View {
  package static var type: TypeID { TypeID(index: 546) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var localhostProfile: String? { get { storage.optional(326, "localhostProfile") } set { storage.set("localhostProfile", newValue?.fieldJSON) } }
}

/// api.core.v1.Secret
package struct Secret: ResourceView {
  package static var type: TypeID { TypeID(index: 547) }
  package static let groupVersionKind = GroupVersionKind(group: "", version: "v1", kind: "Secret")
  package static let resource = GroupVersionResource(group: "", version: "v1", resource: "secrets")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var immutable: Bool? { get { storage.optional(267, "immutable") } set { storage.set("immutable", newValue?.fieldJSON) } }
  package var data: FieldMap<Base64Data> { get { storage.value(131, "data") } set { storage.putUnlessZero("data", newValue) } }
  package var stringData: FieldMap<String> { get { storage.value(618, "stringData") } set { storage.putUnlessZero("stringData", newValue) } }
  package var type: String { get { storage.value(674, "type") } set { storage.putUnlessZero("type", newValue) } }
}

/// api.core.v1.SecretEnvSource
package struct SecretEnvSource: View {
  package static var type: TypeID { TypeID(index: 548) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.putUnlessZero("name", newValue) } }
  package var optional: Bool? { get { storage.optional(404, "optional") } set { storage.set("optional", newValue?.fieldJSON) } }
}

/// api.core.v1.SecretKeySelector
package struct SecretKeySelector: View {
  package static var type: TypeID { TypeID(index: 549) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.putUnlessZero("name", newValue) } }
  package var key: String { get { storage.value(291, "key") } set { storage.put("key", newValue) } }
  package var optional: Bool? { get { storage.optional(404, "optional") } set { storage.set("optional", newValue?.fieldJSON) } }
}

/// api.core.v1.SecretProjection
package struct SecretProjection: View {
  package static var type: TypeID { TypeID(index: 551) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.putUnlessZero("name", newValue) } }
  package var items: [KeyToPath] { get { storage.value(288, "items") } set { storage.putUnlessZero("items", newValue) } }
  package var optional: Bool? { get { storage.optional(404, "optional") } set { storage.set("optional", newValue?.fieldJSON) } }
}

/// api.core.v1.SecretReference
package struct SecretReference: View {
  package static var type: TypeID { TypeID(index: 552) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.putUnlessZero("name", newValue) } }
  package var namespace: String { get { storage.value(365, "namespace") } set { storage.putUnlessZero("namespace", newValue) } }
}

/// api.core.v1.SecretVolumeSource
package struct SecretVolumeSource: View {
  package static var type: TypeID { TypeID(index: 553) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var secretName: String { get { storage.value(561, "secretName") } set { storage.putUnlessZero("secretName", newValue) } }
  package var items: [KeyToPath] { get { storage.value(288, "items") } set { storage.putUnlessZero("items", newValue) } }
  package var defaultMode: Int? { get { storage.optional(138, "defaultMode") } set { storage.set("defaultMode", newValue?.fieldJSON) } }
  package var optional: Bool? { get { storage.optional(404, "optional") } set { storage.set("optional", newValue?.fieldJSON) } }
}

/// api.core.v1.SecurityContext
package struct SecurityContext: View {
  package static var type: TypeID { TypeID(index: 554) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var capabilities: Capabilities? { get { storage.optional(67, "capabilities") } set { storage.set("capabilities", newValue?.fieldJSON) } }
  package var privileged: Bool? { get { storage.optional(464, "privileged") } set { storage.set("privileged", newValue?.fieldJSON) } }
  package var seLinuxOptions: SELinuxOptions? { get { storage.optional(554, "seLinuxOptions") } set { storage.set("seLinuxOptions", newValue?.fieldJSON) } }
  package var windowsOptions: WindowsSecurityContextOptions? { get { storage.optional(725, "windowsOptions") } set { storage.set("windowsOptions", newValue?.fieldJSON) } }
  package var runAsUser: Int? { get { storage.optional(535, "runAsUser") } set { storage.set("runAsUser", newValue?.fieldJSON) } }
  package var runAsGroup: Int? { get { storage.optional(533, "runAsGroup") } set { storage.set("runAsGroup", newValue?.fieldJSON) } }
  package var runAsNonRoot: Bool? { get { storage.optional(534, "runAsNonRoot") } set { storage.set("runAsNonRoot", newValue?.fieldJSON) } }
  package var readOnlyRootFilesystem: Bool? { get { storage.optional(481, "readOnlyRootFilesystem") } set { storage.set("readOnlyRootFilesystem", newValue?.fieldJSON) } }
  package var allowPrivilegeEscalation: Bool? { get { storage.optional(24, "allowPrivilegeEscalation") } set { storage.set("allowPrivilegeEscalation", newValue?.fieldJSON) } }
  package var procMount: String? { get { storage.optional(465, "procMount") } set { storage.set("procMount", newValue?.fieldJSON) } }
  package var seccompProfile: SeccompProfile? { get { storage.optional(556, "seccompProfile") } set { storage.set("seccompProfile", newValue?.fieldJSON) } }
  package var appArmorProfile: AppArmorProfile? { get { storage.optional(32, "appArmorProfile") } set { storage.set("appArmorProfile", newValue?.fieldJSON) } }
}

/// api.core.v1.Service
package struct Service: ResourceView {
  package static var type: TypeID { TypeID(index: 556) }
  package static let groupVersionKind = GroupVersionKind(group: "", version: "v1", kind: "Service")
  package static let resource = GroupVersionResource(group: "", version: "v1", resource: "services")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: ServiceSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: ServiceStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.core.v1.ServiceAccount
package struct ServiceAccount: ResourceView {
  package static var type: TypeID { TypeID(index: 557) }
  package static let groupVersionKind = GroupVersionKind(group: "", version: "v1", kind: "ServiceAccount")
  package static let resource = GroupVersionResource(group: "", version: "v1", resource: "serviceaccounts")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var secrets: [ObjectReference] { get { storage.value(564, "secrets") } set { storage.putUnlessZero("secrets", newValue) } }
  package var imagePullSecrets: [LocalObjectReference] { get { storage.value(264, "imagePullSecrets") } set { storage.putUnlessZero("imagePullSecrets", newValue) } }
  package var automountServiceAccountToken: Bool? { get { storage.optional(46, "automountServiceAccountToken") } set { storage.set("automountServiceAccountToken", newValue?.fieldJSON) } }
}

/// api.core.v1.ServiceAccountTokenProjection
package struct ServiceAccountTokenProjection: View {
  package static var type: TypeID { TypeID(index: 559) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var audience: String { get { storage.value(43, "audience") } set { storage.putUnlessZero("audience", newValue) } }
  package var expirationSeconds: Int? { get { storage.optional(190, "expirationSeconds") } set { storage.set("expirationSeconds", newValue?.fieldJSON) } }
  package var path: String { get { storage.value(416, "path") } set { storage.put("path", newValue) } }
}

/// api.core.v1.ServicePort
package struct ServicePort: View {
  package static var type: TypeID { TypeID(index: 561) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.putUnlessZero("name", newValue) } }
  package var `protocol`: String { get { storage.value(471, "protocol") } set { storage.putUnlessZero("protocol", newValue) } }
  package var appProtocol: String? { get { storage.optional(33, "appProtocol") } set { storage.set("appProtocol", newValue?.fieldJSON) } }
  package var port: Int { get { storage.value(449, "port") } set { storage.put("port", newValue) } }
  package var targetPort: IntOrString? { get { storage.optional(643, "targetPort") } set { storage.set("targetPort", newValue?.fieldJSON) } }
  package var nodePort: Int { get { storage.value(379, "nodePort") } set { storage.putUnlessZero("nodePort", newValue) } }
}

/// api.core.v1.ServiceSpec
package struct ServiceSpec: View {
  package static var type: TypeID { TypeID(index: 563) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var ports: [ServicePort] { get { storage.value(451, "ports") } set { storage.putUnlessZero("ports", newValue) } }
  package var selector: FieldMap<String> { get { storage.value(567, "selector") } set { storage.putUnlessZero("selector", newValue) } }
  package var clusterIP: String { get { storage.value(84, "clusterIP") } set { storage.putUnlessZero("clusterIP", newValue) } }
  package var clusterIPs: [String] { get { storage.value(85, "clusterIPs") } set { storage.putUnlessZero("clusterIPs", newValue) } }
  package var type: String { get { storage.value(674, "type") } set { storage.putUnlessZero("type", newValue) } }
  package var externalIPs: [String] { get { storage.value(197, "externalIPs") } set { storage.putUnlessZero("externalIPs", newValue) } }
  package var sessionAffinity: String { get { storage.value(580, "sessionAffinity") } set { storage.putUnlessZero("sessionAffinity", newValue) } }
  package var loadBalancerIP: String { get { storage.value(323, "loadBalancerIP") } set { storage.putUnlessZero("loadBalancerIP", newValue) } }
  package var loadBalancerSourceRanges: [String] { get { storage.value(324, "loadBalancerSourceRanges") } set { storage.putUnlessZero("loadBalancerSourceRanges", newValue) } }
  package var externalName: String { get { storage.value(198, "externalName") } set { storage.putUnlessZero("externalName", newValue) } }
  package var externalTrafficPolicy: String { get { storage.value(199, "externalTrafficPolicy") } set { storage.putUnlessZero("externalTrafficPolicy", newValue) } }
  package var healthCheckNodePort: Int { get { storage.value(241, "healthCheckNodePort") } set { storage.putUnlessZero("healthCheckNodePort", newValue) } }
  package var publishNotReadyAddresses: Bool { get { storage.value(474, "publishNotReadyAddresses") } set { storage.putUnlessZero("publishNotReadyAddresses", newValue) } }
  package var sessionAffinityConfig: SessionAffinityConfig? { get { storage.optional(581, "sessionAffinityConfig") } set { storage.set("sessionAffinityConfig", newValue?.fieldJSON) } }
  package var ipFamilies: [String] { get { storage.value(281, "ipFamilies") } set { storage.putUnlessZero("ipFamilies", newValue) } }
  package var ipFamilyPolicy: String? { get { storage.optional(282, "ipFamilyPolicy") } set { storage.set("ipFamilyPolicy", newValue?.fieldJSON) } }
  package var allocateLoadBalancerNodePorts: Bool? { get { storage.optional(15, "allocateLoadBalancerNodePorts") } set { storage.set("allocateLoadBalancerNodePorts", newValue?.fieldJSON) } }
  package var loadBalancerClass: String? { get { storage.optional(322, "loadBalancerClass") } set { storage.set("loadBalancerClass", newValue?.fieldJSON) } }
  package var internalTrafficPolicy: String? { get { storage.optional(276, "internalTrafficPolicy") } set { storage.set("internalTrafficPolicy", newValue?.fieldJSON) } }
  package var trafficDistribution: String? { get { storage.optional(670, "trafficDistribution") } set { storage.set("trafficDistribution", newValue?.fieldJSON) } }
}

/// api.core.v1.ServiceStatus
package struct ServiceStatus: View {
  package static var type: TypeID { TypeID(index: 564) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var loadBalancer: LoadBalancerStatus { get { storage.value(321, "loadBalancer") } set { storage.put("loadBalancer", newValue) } }
  package var conditions: [Condition] { get { storage.value(97, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
}

/// api.core.v1.SessionAffinityConfig
package struct SessionAffinityConfig: View {
  package static var type: TypeID { TypeID(index: 565) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var clientIP: ClientIPConfig? { get { storage.optional(83, "clientIP") } set { storage.set("clientIP", newValue?.fieldJSON) } }
}

/// api.core.v1.SleepAction
package struct SleepAction: View {
  package static var type: TypeID { TypeID(index: 566) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var seconds: Int { get { storage.value(557, "seconds") } set { storage.put("seconds", newValue) } }
}

/// api.core.v1.StorageOSPersistentVolumeSource
package struct StorageOSPersistentVolumeSource: View {
  package static var type: TypeID { TypeID(index: 567) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var volumeName: String { get { storage.value(712, "volumeName") } set { storage.putUnlessZero("volumeName", newValue) } }
  package var volumeNamespace: String { get { storage.value(713, "volumeNamespace") } set { storage.putUnlessZero("volumeNamespace", newValue) } }
  package var fsType: String { get { storage.value(223, "fsType") } set { storage.putUnlessZero("fsType", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
  package var secretRef: ObjectReference? { get { storage.optional(563, "secretRef") } set { storage.set("secretRef", newValue?.fieldJSON) } }
}

/// api.core.v1.StorageOSVolumeSource
package struct StorageOSVolumeSource: View {
  package static var type: TypeID { TypeID(index: 568) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var volumeName: String { get { storage.value(712, "volumeName") } set { storage.putUnlessZero("volumeName", newValue) } }
  package var volumeNamespace: String { get { storage.value(713, "volumeNamespace") } set { storage.putUnlessZero("volumeNamespace", newValue) } }
  package var fsType: String { get { storage.value(223, "fsType") } set { storage.putUnlessZero("fsType", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
  package var secretRef: LocalObjectReference? { get { storage.optional(563, "secretRef") } set { storage.set("secretRef", newValue?.fieldJSON) } }
}

/// api.core.v1.Sysctl
package struct Sysctl: View {
  package static var type: TypeID { TypeID(index: 569) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var value: String { get { storage.value(693, "value") } set { storage.put("value", newValue) } }
}

/// api.core.v1.TCPSocketAction
package struct TCPSocketAction: View {
  package static var type: TypeID { TypeID(index: 570) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var port: IntOrString? { get { storage.optional(449, "port") } set { storage.set("port", newValue?.fieldJSON) } }
  package var host: String { get { storage.value(244, "host") } set { storage.putUnlessZero("host", newValue) } }
}

/// api.core.v1.Taint
package struct Taint: View {
  package static var type: TypeID { TypeID(index: 571) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var key: String { get { storage.value(291, "key") } set { storage.put("key", newValue) } }
  package var value: String { get { storage.value(693, "value") } set { storage.putUnlessZero("value", newValue) } }
  package var effect: TaintEffect { get { storage.value(168, "effect") } set { storage.put("effect", newValue) } }
  package var timeAdded: Timestamp? { get { storage.optional(658, "timeAdded") } set { storage.set("timeAdded", newValue?.fieldJSON) } }
}

/// api.core.v1.Toleration
package struct Toleration: View {
  package static var type: TypeID { TypeID(index: 572) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var key: String { get { storage.value(291, "key") } set { storage.putUnlessZero("key", newValue) } }
  package var `operator`: String { get { storage.value(403, "operator") } set { storage.putUnlessZero("operator", newValue) } }
  package var value: String { get { storage.value(693, "value") } set { storage.putUnlessZero("value", newValue) } }
  package var effect: TaintEffect { get { storage.value(168, "effect") } set { storage.putUnlessZero("effect", newValue) } }
  package var tolerationSeconds: Int? { get { storage.optional(665, "tolerationSeconds") } set { storage.set("tolerationSeconds", newValue?.fieldJSON) } }
}

/// api.core.v1.TopologySelectorLabelRequirement
package struct TopologySelectorLabelRequirement: View {
  package static var type: TypeID { TypeID(index: 573) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var key: String { get { storage.value(291, "key") } set { storage.put("key", newValue) } }
  package var values: [String] { get { storage.value(695, "values") } set { storage.put("values", newValue) } }
}

/// api.core.v1.TopologySelectorTerm
package struct TopologySelectorTerm: View {
  package static var type: TypeID { TypeID(index: 574) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var matchLabelExpressions: [TopologySelectorLabelRequirement] { get { storage.value(334, "matchLabelExpressions") } set { storage.putUnlessZero("matchLabelExpressions", newValue) } }
}

/// api.core.v1.TopologySpreadConstraint
package struct TopologySpreadConstraint: View {
  package static var type: TypeID { TypeID(index: 575) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var maxSkew: Int { get { storage.value(341, "maxSkew") } set { storage.put("maxSkew", newValue) } }
  package var topologyKey: String { get { storage.value(667, "topologyKey") } set { storage.put("topologyKey", newValue) } }
  package var whenUnsatisfiable: String { get { storage.value(724, "whenUnsatisfiable") } set { storage.put("whenUnsatisfiable", newValue) } }
  package var labelSelector: LabelSelectorSpec? { get { storage.optional(300, "labelSelector") } set { storage.set("labelSelector", newValue?.fieldJSON) } }
  package var minDomains: Int? { get { storage.optional(352, "minDomains") } set { storage.set("minDomains", newValue?.fieldJSON) } }
  package var nodeAffinityPolicy: String? { get { storage.optional(371, "nodeAffinityPolicy") } set { storage.set("nodeAffinityPolicy", newValue?.fieldJSON) } }
  package var nodeTaintsPolicy: String? { get { storage.optional(384, "nodeTaintsPolicy") } set { storage.set("nodeTaintsPolicy", newValue?.fieldJSON) } }
  package var matchLabelKeys: [String] { get { storage.value(335, "matchLabelKeys") } set { storage.putUnlessZero("matchLabelKeys", newValue) } }
}

/// api.core.v1.TypedLocalObjectReference
package struct TypedLocalObjectReference: View {
  package static var type: TypeID { TypeID(index: 576) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var apiGroup: String? { get { storage.optional(29, "apiGroup") } set { storage.set("apiGroup", newValue?.fieldJSON) } }
  package var kind: String { get { storage.value(295, "kind") } set { storage.put("kind", newValue) } }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
}

/// api.core.v1.TypedObjectReference
package struct TypedObjectReference: View {
  package static var type: TypeID { TypeID(index: 577) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var apiGroup: String? { get { storage.optional(29, "apiGroup") } set { storage.set("apiGroup", newValue?.fieldJSON) } }
  package var kind: String { get { storage.value(295, "kind") } set { storage.put("kind", newValue) } }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var namespace: String? { get { storage.optional(365, "namespace") } set { storage.set("namespace", newValue?.fieldJSON) } }
}

/// api.core.v1.Volume
package struct Volume: View {
  package static var type: TypeID { TypeID(index: 578) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var hostPath: HostPathVolumeSource? { get { storage.optional(251, "hostPath") } set { storage.set("hostPath", newValue?.fieldJSON) } }
  package var emptyDir: EmptyDirVolumeSource? { get { storage.optional(170, "emptyDir") } set { storage.set("emptyDir", newValue?.fieldJSON) } }
  package var gcePersistentDisk: GCEPersistentDiskVolumeSource? { get { storage.optional(226, "gcePersistentDisk") } set { storage.set("gcePersistentDisk", newValue?.fieldJSON) } }
  package var awsElasticBlockStore: AWSElasticBlockStoreVolumeSource? { get { storage.optional(50, "awsElasticBlockStore") } set { storage.set("awsElasticBlockStore", newValue?.fieldJSON) } }
  package var gitRepo: GitRepoVolumeSource? { get { storage.optional(230, "gitRepo") } set { storage.set("gitRepo", newValue?.fieldJSON) } }
  package var secret: SecretVolumeSource? { get { storage.optional(558, "secret") } set { storage.set("secret", newValue?.fieldJSON) } }
  package var nfs: NFSVolumeSource? { get { storage.optional(369, "nfs") } set { storage.set("nfs", newValue?.fieldJSON) } }
  package var iscsi: ISCSIVolumeSource? { get { storage.optional(286, "iscsi") } set { storage.set("iscsi", newValue?.fieldJSON) } }
  package var glusterfs: GlusterfsVolumeSource? { get { storage.optional(231, "glusterfs") } set { storage.set("glusterfs", newValue?.fieldJSON) } }
  package var persistentVolumeClaim: PersistentVolumeClaimVolumeSource? { get { storage.optional(422, "persistentVolumeClaim") } set { storage.set("persistentVolumeClaim", newValue?.fieldJSON) } }
  package var rbd: RBDVolumeSource? { get { storage.optional(479, "rbd") } set { storage.set("rbd", newValue?.fieldJSON) } }
  package var flexVolume: FlexVolumeSource? { get { storage.optional(215, "flexVolume") } set { storage.set("flexVolume", newValue?.fieldJSON) } }
  package var cinder: CinderVolumeSource? { get { storage.optional(79, "cinder") } set { storage.set("cinder", newValue?.fieldJSON) } }
  package var cephfs: CephFSVolumeSource? { get { storage.optional(71, "cephfs") } set { storage.set("cephfs", newValue?.fieldJSON) } }
  package var flocker: FlockerVolumeSource? { get { storage.optional(216, "flocker") } set { storage.set("flocker", newValue?.fieldJSON) } }
  package var downwardAPI: DownwardAPIVolumeSource? { get { storage.optional(162, "downwardAPI") } set { storage.set("downwardAPI", newValue?.fieldJSON) } }
  package var fc: FCVolumeSource? { get { storage.optional(205, "fc") } set { storage.set("fc", newValue?.fieldJSON) } }
  package var azureFile: AzureFileVolumeSource? { get { storage.optional(52, "azureFile") } set { storage.set("azureFile", newValue?.fieldJSON) } }
  package var configMap: ConfigMapVolumeSource? { get { storage.optional(99, "configMap") } set { storage.set("configMap", newValue?.fieldJSON) } }
  package var vsphereVolume: VsphereVirtualDiskVolumeSource? { get { storage.optional(719, "vsphereVolume") } set { storage.set("vsphereVolume", newValue?.fieldJSON) } }
  package var quobyte: QuobyteVolumeSource? { get { storage.optional(477, "quobyte") } set { storage.set("quobyte", newValue?.fieldJSON) } }
  package var azureDisk: AzureDiskVolumeSource? { get { storage.optional(51, "azureDisk") } set { storage.set("azureDisk", newValue?.fieldJSON) } }
  package var photonPersistentDisk: PhotonPersistentDiskVolumeSource? { get { storage.optional(427, "photonPersistentDisk") } set { storage.set("photonPersistentDisk", newValue?.fieldJSON) } }
  package var projected: ProjectedVolumeSource? { get { storage.optional(467, "projected") } set { storage.set("projected", newValue?.fieldJSON) } }
  package var portworxVolume: PortworxVolumeSource? { get { storage.optional(452, "portworxVolume") } set { storage.set("portworxVolume", newValue?.fieldJSON) } }
  package var scaleIO: ScaleIOVolumeSource? { get { storage.optional(541, "scaleIO") } set { storage.set("scaleIO", newValue?.fieldJSON) } }
  package var storageos: StorageOSVolumeSource? { get { storage.optional(615, "storageos") } set { storage.set("storageos", newValue?.fieldJSON) } }
  package var csi: CSIVolumeSource? { get { storage.optional(122, "csi") } set { storage.set("csi", newValue?.fieldJSON) } }
  package var ephemeral: EphemeralVolumeSource? { get { storage.optional(177, "ephemeral") } set { storage.set("ephemeral", newValue?.fieldJSON) } }
  package var image: ImageVolumeSource? { get { storage.optional(261, "image") } set { storage.set("image", newValue?.fieldJSON) } }
}

/// api.core.v1.VolumeDevice
package struct VolumeDevice: View {
  package static var type: TypeID { TypeID(index: 579) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var devicePath: String { get { storage.value(151, "devicePath") } set { storage.put("devicePath", newValue) } }
}

/// api.core.v1.VolumeMount
package struct VolumeMount: View {
  package static var type: TypeID { TypeID(index: 580) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
  package var recursiveReadOnly: String? { get { storage.optional(488, "recursiveReadOnly") } set { storage.set("recursiveReadOnly", newValue?.fieldJSON) } }
  package var mountPath: String { get { storage.value(360, "mountPath") } set { storage.put("mountPath", newValue) } }
  package var subPath: String { get { storage.value(621, "subPath") } set { storage.putUnlessZero("subPath", newValue) } }
  package var mountPropagation: String? { get { storage.optional(361, "mountPropagation") } set { storage.set("mountPropagation", newValue?.fieldJSON) } }
  package var subPathExpr: String { get { storage.value(622, "subPathExpr") } set { storage.putUnlessZero("subPathExpr", newValue) } }
}

/// api.core.v1.VolumeMountStatus
package struct VolumeMountStatus: View {
  package static var type: TypeID { TypeID(index: 581) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var mountPath: String { get { storage.value(360, "mountPath") } set { storage.put("mountPath", newValue) } }
  package var readOnly: Bool { get { storage.value(480, "readOnly") } set { storage.putUnlessZero("readOnly", newValue) } }
  package var recursiveReadOnly: String? { get { storage.optional(488, "recursiveReadOnly") } set { storage.set("recursiveReadOnly", newValue?.fieldJSON) } }
  package var volumeStatus: VolumeStatus? { get { storage.optional(715, "volumeStatus") } set { storage.set("volumeStatus", newValue?.fieldJSON) } }
}

/// api.core.v1.VolumeNodeAffinity
package struct VolumeNodeAffinity: View {
  package static var type: TypeID { TypeID(index: 582) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var required: NodeSelector? { get { storage.optional(503, "required") } set { storage.set("required", newValue?.fieldJSON) } }
}

/// api.core.v1.VolumeProjection
package struct VolumeProjection: View {
  package static var type: TypeID { TypeID(index: 583) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var secret: SecretProjection? { get { storage.optional(558, "secret") } set { storage.set("secret", newValue?.fieldJSON) } }
  package var downwardAPI: DownwardAPIProjection? { get { storage.optional(162, "downwardAPI") } set { storage.set("downwardAPI", newValue?.fieldJSON) } }
  package var configMap: ConfigMapProjection? { get { storage.optional(99, "configMap") } set { storage.set("configMap", newValue?.fieldJSON) } }
  package var serviceAccountToken: ServiceAccountTokenProjection? { get { storage.optional(575, "serviceAccountToken") } set { storage.set("serviceAccountToken", newValue?.fieldJSON) } }
  package var clusterTrustBundle: ClusterTrustBundleProjection? { get { storage.optional(87, "clusterTrustBundle") } set { storage.set("clusterTrustBundle", newValue?.fieldJSON) } }
  package var podCertificate: PodCertificateProjection? { get { storage.optional(434, "podCertificate") } set { storage.set("podCertificate", newValue?.fieldJSON) } }
}

/// api.core.v1.VolumeResourceRequirements
package struct VolumeResourceRequirements: View {
  package static var type: TypeID { TypeID(index: 584) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var limits: FieldMap<Quantity> { get { storage.value(318, "limits") } set { storage.putUnlessZero("limits", newValue) } }
  package var requests: FieldMap<Quantity> { get { storage.value(502, "requests") } set { storage.putUnlessZero("requests", newValue) } }
}

/// api.core.v1.VolumeStatus
package struct VolumeStatus: View {
  package static var type: TypeID { TypeID(index: 586) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var image: ImageVolumeStatus? { get { storage.optional(261, "image") } set { storage.set("image", newValue?.fieldJSON) } }
}

/// api.core.v1.VsphereVirtualDiskVolumeSource
package struct VsphereVirtualDiskVolumeSource: View {
  package static var type: TypeID { TypeID(index: 587) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var volumePath: String { get { storage.value(714, "volumePath") } set { storage.put("volumePath", newValue) } }
  package var fsType: String { get { storage.value(223, "fsType") } set { storage.putUnlessZero("fsType", newValue) } }
  package var storagePolicyName: String { get { storage.value(613, "storagePolicyName") } set { storage.putUnlessZero("storagePolicyName", newValue) } }
  package var storagePolicyID: String { get { storage.value(612, "storagePolicyID") } set { storage.putUnlessZero("storagePolicyID", newValue) } }
}

/// api.core.v1.WeightedPodAffinityTerm
package struct WeightedPodAffinityTerm: View {
  package static var type: TypeID { TypeID(index: 588) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var weight: Int { get { storage.value(721, "weight") } set { storage.put("weight", newValue) } }
  package var podAffinityTerm: PodAffinityTerm { get { storage.value(430, "podAffinityTerm") } set { storage.put("podAffinityTerm", newValue) } }
}

/// api.core.v1.WindowsSecurityContextOptions
package struct WindowsSecurityContextOptions: View {
  package static var type: TypeID { TypeID(index: 589) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var gmsaCredentialSpecName: String? { get { storage.optional(233, "gmsaCredentialSpecName") } set { storage.set("gmsaCredentialSpecName", newValue?.fieldJSON) } }
  package var gmsaCredentialSpec: String? { get { storage.optional(232, "gmsaCredentialSpec") } set { storage.set("gmsaCredentialSpec", newValue?.fieldJSON) } }
  package var runAsUserName: String? { get { storage.optional(536, "runAsUserName") } set { storage.set("runAsUserName", newValue?.fieldJSON) } }
  package var hostProcess: Bool? { get { storage.optional(253, "hostProcess") } set { storage.set("hostProcess", newValue?.fieldJSON) } }
}
