// Made by scripts/generate-kube-types. Don't change by hand.
// swift-format-ignore-file

package import KubeObject
package import KubeSchema

/// api.apps.v1.ControllerRevision
package struct ControllerRevision: ResourceView {
  package static var type: TypeID { TypeID(index: 118) }
  package static let groupVersionKind = GroupVersionKind(group: "apps", version: "v1", kind: "ControllerRevision")
  package static let resource = GroupVersionResource(group: "apps", version: "v1", resource: "controllerrevisions")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var data: JSONValue { get { storage.value(131, "data") } set { storage.putUnlessZero("data", newValue) } }
  package var revision: Int { get { storage.value(527, "revision") } set { storage.put("revision", newValue) } }
}

/// api.apps.v1.DaemonSet
package struct DaemonSet: ResourceView {
  package static var type: TypeID { TypeID(index: 120) }
  package static let groupVersionKind = GroupVersionKind(group: "apps", version: "v1", kind: "DaemonSet")
  package static let resource = GroupVersionResource(group: "apps", version: "v1", resource: "daemonsets")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: DaemonSetSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: DaemonSetStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.apps.v1.DaemonSetCondition
package struct DaemonSetCondition: View {
  package static var type: TypeID { TypeID(index: 121) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var status: ConditionStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
  package var lastTransitionTime: Timestamp? { get { storage.optional(312, "lastTransitionTime") } set { storage.set("lastTransitionTime", newValue?.fieldJSON) } }
  package var reason: String { get { storage.value(486, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var message: String { get { storage.value(346, "message") } set { storage.putUnlessZero("message", newValue) } }
}

/// api.apps.v1.DaemonSetSpec
package struct DaemonSetSpec: View {
  package static var type: TypeID { TypeID(index: 123) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var selector: LabelSelectorSpec? { get { storage.optional(567, "selector") } set { storage.set("selector", newValue?.fieldJSON) } }
  package var template: PodTemplateSpec { get { storage.value(649, "template") } set { storage.put("template", newValue) } }
  package var updateStrategy: DaemonSetUpdateStrategy { get { storage.value(682, "updateStrategy") } set { storage.put("updateStrategy", newValue) } }
  package var minReadySeconds: Int { get { storage.value(353, "minReadySeconds") } set { storage.putUnlessZero("minReadySeconds", newValue) } }
  package var revisionHistoryLimit: Int? { get { storage.optional(528, "revisionHistoryLimit") } set { storage.set("revisionHistoryLimit", newValue?.fieldJSON) } }
}

/// api.apps.v1.DaemonSetStatus
package struct DaemonSetStatus: View {
  package static var type: TypeID { TypeID(index: 124) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var currentNumberScheduled: Int { get { storage.value(126, "currentNumberScheduled") } set { storage.put("currentNumberScheduled", newValue) } }
  package var numberMisscheduled: Int { get { storage.value(394, "numberMisscheduled") } set { storage.put("numberMisscheduled", newValue) } }
  package var desiredNumberScheduled: Int { get { storage.value(146, "desiredNumberScheduled") } set { storage.put("desiredNumberScheduled", newValue) } }
  package var numberReady: Int { get { storage.value(395, "numberReady") } set { storage.put("numberReady", newValue) } }
  package var observedGeneration: Int { get { storage.value(398, "observedGeneration") } set { storage.putUnlessZero("observedGeneration", newValue) } }
  package var updatedNumberScheduled: Int { get { storage.value(683, "updatedNumberScheduled") } set { storage.putUnlessZero("updatedNumberScheduled", newValue) } }
  package var numberAvailable: Int { get { storage.value(393, "numberAvailable") } set { storage.putUnlessZero("numberAvailable", newValue) } }
  package var numberUnavailable: Int { get { storage.value(396, "numberUnavailable") } set { storage.putUnlessZero("numberUnavailable", newValue) } }
  package var collisionCount: Int? { get { storage.optional(88, "collisionCount") } set { storage.set("collisionCount", newValue?.fieldJSON) } }
  package var conditions: [DaemonSetCondition] { get { storage.value(97, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
}

/// api.apps.v1.DaemonSetUpdateStrategy
package struct DaemonSetUpdateStrategy: View {
  package static var type: TypeID { TypeID(index: 125) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.putUnlessZero("type", newValue) } }
  package var rollingUpdate: RollingUpdateDaemonSet? { get { storage.optional(531, "rollingUpdate") } set { storage.set("rollingUpdate", newValue?.fieldJSON) } }
}

/// api.apps.v1.Deployment
package struct Deployment: ResourceView {
  package static var type: TypeID { TypeID(index: 126) }
  package static let groupVersionKind = GroupVersionKind(group: "apps", version: "v1", kind: "Deployment")
  package static let resource = GroupVersionResource(group: "apps", version: "v1", resource: "deployments")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: DeploymentSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: DeploymentStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.apps.v1.DeploymentCondition
package struct DeploymentCondition: View {
  package static var type: TypeID { TypeID(index: 127) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var status: ConditionStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
  package var lastUpdateTime: Timestamp? { get { storage.optional(313, "lastUpdateTime") } set { storage.set("lastUpdateTime", newValue?.fieldJSON) } }
  package var lastTransitionTime: Timestamp? { get { storage.optional(312, "lastTransitionTime") } set { storage.set("lastTransitionTime", newValue?.fieldJSON) } }
  package var reason: String { get { storage.value(486, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var message: String { get { storage.value(346, "message") } set { storage.putUnlessZero("message", newValue) } }
}

/// api.apps.v1.DeploymentSpec
package struct DeploymentSpec: View {
  package static var type: TypeID { TypeID(index: 129) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var replicas: Int? { get { storage.optional(494, "replicas") } set { storage.set("replicas", newValue?.fieldJSON) } }
  package var selector: LabelSelectorSpec? { get { storage.optional(567, "selector") } set { storage.set("selector", newValue?.fieldJSON) } }
  package var template: PodTemplateSpec { get { storage.value(649, "template") } set { storage.put("template", newValue) } }
  package var strategy: DeploymentStrategy { get { storage.value(616, "strategy") } set { storage.put("strategy", newValue) } }
  package var minReadySeconds: Int { get { storage.value(353, "minReadySeconds") } set { storage.putUnlessZero("minReadySeconds", newValue) } }
  package var revisionHistoryLimit: Int? { get { storage.optional(528, "revisionHistoryLimit") } set { storage.set("revisionHistoryLimit", newValue?.fieldJSON) } }
  package var paused: Bool { get { storage.value(417, "paused") } set { storage.putUnlessZero("paused", newValue) } }
  package var progressDeadlineSeconds: Int? { get { storage.optional(466, "progressDeadlineSeconds") } set { storage.set("progressDeadlineSeconds", newValue?.fieldJSON) } }
}

/// api.apps.v1.DeploymentStatus
package struct DeploymentStatus: View {
  package static var type: TypeID { TypeID(index: 130) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var observedGeneration: Int { get { storage.value(398, "observedGeneration") } set { storage.putUnlessZero("observedGeneration", newValue) } }
  package var replicas: Int { get { storage.value(494, "replicas") } set { storage.putUnlessZero("replicas", newValue) } }
  package var updatedReplicas: Int { get { storage.value(684, "updatedReplicas") } set { storage.putUnlessZero("updatedReplicas", newValue) } }
  package var readyReplicas: Int { get { storage.value(485, "readyReplicas") } set { storage.putUnlessZero("readyReplicas", newValue) } }
  package var availableReplicas: Int { get { storage.value(47, "availableReplicas") } set { storage.putUnlessZero("availableReplicas", newValue) } }
  package var unavailableReplicas: Int { get { storage.value(676, "unavailableReplicas") } set { storage.putUnlessZero("unavailableReplicas", newValue) } }
  package var terminatingReplicas: Int? { get { storage.optional(653, "terminatingReplicas") } set { storage.set("terminatingReplicas", newValue?.fieldJSON) } }
  package var conditions: [DeploymentCondition] { get { storage.value(97, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
  package var collisionCount: Int? { get { storage.optional(88, "collisionCount") } set { storage.set("collisionCount", newValue?.fieldJSON) } }
}

/// api.apps.v1.DeploymentStrategy
package struct DeploymentStrategy: View {
  package static var type: TypeID { TypeID(index: 131) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.putUnlessZero("type", newValue) } }
  package var rollingUpdate: RollingUpdateDeployment? { get { storage.optional(531, "rollingUpdate") } set { storage.set("rollingUpdate", newValue?.fieldJSON) } }
}

/// api.apps.v1.ReplicaSet
package struct ReplicaSet: ResourceView {
  package static var type: TypeID { TypeID(index: 132) }
  package static let groupVersionKind = GroupVersionKind(group: "apps", version: "v1", kind: "ReplicaSet")
  package static let resource = GroupVersionResource(group: "apps", version: "v1", resource: "replicasets")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: ReplicaSetSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: ReplicaSetStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.apps.v1.ReplicaSetCondition
package struct ReplicaSetCondition: View {
  package static var type: TypeID { TypeID(index: 133) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var status: ConditionStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
  package var lastTransitionTime: Timestamp? { get { storage.optional(312, "lastTransitionTime") } set { storage.set("lastTransitionTime", newValue?.fieldJSON) } }
  package var reason: String { get { storage.value(486, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var message: String { get { storage.value(346, "message") } set { storage.putUnlessZero("message", newValue) } }
}

/// api.apps.v1.ReplicaSetSpec
package struct ReplicaSetSpec: View {
  package static var type: TypeID { TypeID(index: 135) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var replicas: Int? { get { storage.optional(494, "replicas") } set { storage.set("replicas", newValue?.fieldJSON) } }
  package var minReadySeconds: Int { get { storage.value(353, "minReadySeconds") } set { storage.putUnlessZero("minReadySeconds", newValue) } }
  package var selector: LabelSelectorSpec? { get { storage.optional(567, "selector") } set { storage.set("selector", newValue?.fieldJSON) } }
  package var template: PodTemplateSpec { get { storage.value(649, "template") } set { storage.put("template", newValue) } }
}

/// api.apps.v1.ReplicaSetStatus
package struct ReplicaSetStatus: View {
  package static var type: TypeID { TypeID(index: 136) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var replicas: Int { get { storage.value(494, "replicas") } set { storage.put("replicas", newValue) } }
  package var fullyLabeledReplicas: Int { get { storage.value(224, "fullyLabeledReplicas") } set { storage.putUnlessZero("fullyLabeledReplicas", newValue) } }
  package var readyReplicas: Int { get { storage.value(485, "readyReplicas") } set { storage.putUnlessZero("readyReplicas", newValue) } }
  package var availableReplicas: Int { get { storage.value(47, "availableReplicas") } set { storage.putUnlessZero("availableReplicas", newValue) } }
  package var terminatingReplicas: Int? { get { storage.optional(653, "terminatingReplicas") } set { storage.set("terminatingReplicas", newValue?.fieldJSON) } }
  package var observedGeneration: Int { get { storage.value(398, "observedGeneration") } set { storage.putUnlessZero("observedGeneration", newValue) } }
  package var conditions: [ReplicaSetCondition] { get { storage.value(97, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
}

/// api.apps.v1.RollingUpdateDaemonSet
package struct RollingUpdateDaemonSet: View {
  package static var type: TypeID { TypeID(index: 137) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var maxUnavailable: IntOrString? { get { storage.optional(343, "maxUnavailable") } set { storage.set("maxUnavailable", newValue?.fieldJSON) } }
  package var maxSurge: IntOrString? { get { storage.optional(342, "maxSurge") } set { storage.set("maxSurge", newValue?.fieldJSON) } }
}

/// api.apps.v1.RollingUpdateDeployment
package struct RollingUpdateDeployment: View {
  package static var type: TypeID { TypeID(index: 138) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var maxUnavailable: IntOrString? { get { storage.optional(343, "maxUnavailable") } set { storage.set("maxUnavailable", newValue?.fieldJSON) } }
  package var maxSurge: IntOrString? { get { storage.optional(342, "maxSurge") } set { storage.set("maxSurge", newValue?.fieldJSON) } }
}

/// api.apps.v1.RollingUpdateStatefulSetStrategy
package struct RollingUpdateStatefulSetStrategy: View {
  package static var type: TypeID { TypeID(index: 139) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var partition: Int? { get { storage.optional(415, "partition") } set { storage.set("partition", newValue?.fieldJSON) } }
  package var maxUnavailable: IntOrString? { get { storage.optional(343, "maxUnavailable") } set { storage.set("maxUnavailable", newValue?.fieldJSON) } }
}

/// api.apps.v1.StatefulSet
package struct StatefulSet: ResourceView {
  package static var type: TypeID { TypeID(index: 140) }
  package static let groupVersionKind = GroupVersionKind(group: "apps", version: "v1", kind: "StatefulSet")
  package static let resource = GroupVersionResource(group: "apps", version: "v1", resource: "statefulsets")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: StatefulSetSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: StatefulSetStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.apps.v1.StatefulSetCondition
package struct StatefulSetCondition: View {
  package static var type: TypeID { TypeID(index: 141) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var status: ConditionStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
  package var lastTransitionTime: Timestamp? { get { storage.optional(312, "lastTransitionTime") } set { storage.set("lastTransitionTime", newValue?.fieldJSON) } }
  package var reason: String { get { storage.value(486, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var message: String { get { storage.value(346, "message") } set { storage.putUnlessZero("message", newValue) } }
}

/// api.apps.v1.StatefulSetOrdinals
package struct StatefulSetOrdinals: View {
  package static var type: TypeID { TypeID(index: 143) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var start: Int { get { storage.value(597, "start") } set { storage.put("start", newValue) } }
}

/// api.apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy
package struct StatefulSetPersistentVolumeClaimRetentionPolicy: View {
  package static var type: TypeID { TypeID(index: 144) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var whenDeleted: String { get { storage.value(722, "whenDeleted") } set { storage.putUnlessZero("whenDeleted", newValue) } }
  package var whenScaled: String { get { storage.value(723, "whenScaled") } set { storage.putUnlessZero("whenScaled", newValue) } }
}

/// api.apps.v1.StatefulSetSpec
package struct StatefulSetSpec: View {
  package static var type: TypeID { TypeID(index: 145) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var replicas: Int? { get { storage.optional(494, "replicas") } set { storage.set("replicas", newValue?.fieldJSON) } }
  package var selector: LabelSelectorSpec? { get { storage.optional(567, "selector") } set { storage.set("selector", newValue?.fieldJSON) } }
  package var template: PodTemplateSpec { get { storage.value(649, "template") } set { storage.put("template", newValue) } }
  package var volumeClaimTemplates: [PersistentVolumeClaim] { get { storage.value(705, "volumeClaimTemplates") } set { storage.putUnlessZero("volumeClaimTemplates", newValue) } }
  package var serviceName: String { get { storage.value(578, "serviceName") } set { storage.put("serviceName", newValue) } }
  package var podManagementPolicy: String { get { storage.value(440, "podManagementPolicy") } set { storage.putUnlessZero("podManagementPolicy", newValue) } }
  package var updateStrategy: StatefulSetUpdateStrategy { get { storage.value(682, "updateStrategy") } set { storage.put("updateStrategy", newValue) } }
  package var revisionHistoryLimit: Int? { get { storage.optional(528, "revisionHistoryLimit") } set { storage.set("revisionHistoryLimit", newValue?.fieldJSON) } }
  package var minReadySeconds: Int { get { storage.value(353, "minReadySeconds") } set { storage.putUnlessZero("minReadySeconds", newValue) } }
  package var persistentVolumeClaimRetentionPolicy: StatefulSetPersistentVolumeClaimRetentionPolicy? { get { storage.optional(423, "persistentVolumeClaimRetentionPolicy") } set { storage.set("persistentVolumeClaimRetentionPolicy", newValue?.fieldJSON) } }
  package var ordinals: StatefulSetOrdinals? { get { storage.optional(406, "ordinals") } set { storage.set("ordinals", newValue?.fieldJSON) } }
}

/// api.apps.v1.StatefulSetStatus
package struct StatefulSetStatus: View {
  package static var type: TypeID { TypeID(index: 146) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var observedGeneration: Int { get { storage.value(398, "observedGeneration") } set { storage.putUnlessZero("observedGeneration", newValue) } }
  package var replicas: Int { get { storage.value(494, "replicas") } set { storage.put("replicas", newValue) } }
  package var readyReplicas: Int { get { storage.value(485, "readyReplicas") } set { storage.putUnlessZero("readyReplicas", newValue) } }
  package var currentReplicas: Int { get { storage.value(127, "currentReplicas") } set { storage.putUnlessZero("currentReplicas", newValue) } }
  package var updatedReplicas: Int { get { storage.value(684, "updatedReplicas") } set { storage.putUnlessZero("updatedReplicas", newValue) } }
  package var currentRevision: String { get { storage.value(128, "currentRevision") } set { storage.putUnlessZero("currentRevision", newValue) } }
  package var updateRevision: String { get { storage.value(681, "updateRevision") } set { storage.putUnlessZero("updateRevision", newValue) } }
  package var collisionCount: Int? { get { storage.optional(88, "collisionCount") } set { storage.set("collisionCount", newValue?.fieldJSON) } }
  package var conditions: [StatefulSetCondition] { get { storage.value(97, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
  package var availableReplicas: Int { get { storage.value(47, "availableReplicas") } set { storage.put("availableReplicas", newValue) } }
}

/// api.apps.v1.StatefulSetUpdateStrategy
package struct StatefulSetUpdateStrategy: View {
  package static var type: TypeID { TypeID(index: 147) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.putUnlessZero("type", newValue) } }
  package var rollingUpdate: RollingUpdateStatefulSetStrategy? { get { storage.optional(531, "rollingUpdate") } set { storage.set("rollingUpdate", newValue?.fieldJSON) } }
}
