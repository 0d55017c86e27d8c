// Made by scripts/generate-kube-types. Don't change by hand.
// swift-format-ignore-file

package import KubeObject
package import KubeSchema

/// api.autoscaling.v1.Scale
package struct Scale: KindView {
  package static var type: TypeID { TypeID(index: 268) }
  package static let groupVersionKind = GroupVersionKind(group: "autoscaling", version: "v1", kind: "Scale")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: ScaleSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: ScaleStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.autoscaling.v1.ScaleSpec
package struct ScaleSpec: View {
  package static var type: TypeID { TypeID(index: 269) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var replicas: Int { get { storage.value(494, "replicas") } set { storage.putUnlessZero("replicas", newValue) } }
}

/// api.autoscaling.v1.ScaleStatus
package struct ScaleStatus: View {
  package static var type: TypeID { TypeID(index: 270) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var replicas: Int { get { storage.value(494, "replicas") } set { storage.put("replicas", newValue) } }
  package var selector: String { get { storage.value(567, "selector") } set { storage.putUnlessZero("selector", newValue) } }
}

/// api.autoscaling.v2.ContainerResourceMetricSource
package struct ContainerResourceMetricSource: View {
  package static var type: TypeID { TypeID(index: 271) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var target: MetricTarget { get { storage.value(641, "target") } set { storage.put("target", newValue) } }
  package var container: String { get { storage.value(106, "container") } set { storage.put("container", newValue) } }
}

/// api.autoscaling.v2.ContainerResourceMetricStatus
package struct ContainerResourceMetricStatus: View {
  package static var type: TypeID { TypeID(index: 272) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var current: MetricValueStatus { get { storage.value(123, "current") } set { storage.put("current", newValue) } }
  package var container: String { get { storage.value(106, "container") } set { storage.put("container", newValue) } }
}

/// api.autoscaling.v2.CrossVersionObjectReference
package struct CrossVersionObjectReference: View {
  package static var type: TypeID { TypeID(index: 273) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.put("kind", newValue) } }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
}

/// api.autoscaling.v2.ExternalMetricSource
package struct ExternalMetricSource: View {
  package static var type: TypeID { TypeID(index: 274) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var metric: MetricIdentifier { get { storage.value(348, "metric") } set { storage.put("metric", newValue) } }
  package var target: MetricTarget { get { storage.value(641, "target") } set { storage.put("target", newValue) } }
}

/// api.autoscaling.v2.ExternalMetricStatus
package struct ExternalMetricStatus: View {
  package static var type: TypeID { TypeID(index: 275) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var metric: MetricIdentifier { get { storage.value(348, "metric") } set { storage.put("metric", newValue) } }
  package var current: MetricValueStatus { get { storage.value(123, "current") } set { storage.put("current", newValue) } }
}

/// api.autoscaling.v2.HPAScalingPolicy
package struct HPAScalingPolicy: View {
  package static var type: TypeID { TypeID(index: 276) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var value: Int { get { storage.value(693, "value") } set { storage.put("value", newValue) } }
  package var periodSeconds: Int { get { storage.value(421, "periodSeconds") } set { storage.put("periodSeconds", newValue) } }
}

/// api.autoscaling.v2.HPAScalingRules
package struct HPAScalingRules: View {
  package static var type: TypeID { TypeID(index: 277) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var stabilizationWindowSeconds: Int? { get { storage.optional(596, "stabilizationWindowSeconds") } set { storage.set("stabilizationWindowSeconds", newValue?.fieldJSON) } }
  package var selectPolicy: String? { get { storage.optional(566, "selectPolicy") } set { storage.set("selectPolicy", newValue?.fieldJSON) } }
  package var policies: [HPAScalingPolicy] { get { storage.value(446, "policies") } set { storage.putUnlessZero("policies", newValue) } }
  package var tolerance: Quantity? { get { storage.optional(664, "tolerance") } set { storage.set("tolerance", newValue?.fieldJSON) } }
}

/// api.autoscaling.v2.HorizontalPodAutoscaler
package struct HorizontalPodAutoscaler: ResourceView {
  package static var type: TypeID { TypeID(index: 278) }
  package static let groupVersionKind = GroupVersionKind(group: "autoscaling", version: "v2", kind: "HorizontalPodAutoscaler")
  package static let resource = GroupVersionResource(group: "autoscaling", version: "v2", resource: "horizontalpodautoscalers")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: HorizontalPodAutoscalerSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: HorizontalPodAutoscalerStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.autoscaling.v2.HorizontalPodAutoscalerBehavior
package struct HorizontalPodAutoscalerBehavior: View {
  package static var type: TypeID { TypeID(index: 279) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var scaleUp: HPAScalingRules? { get { storage.optional(543, "scaleUp") } set { storage.set("scaleUp", newValue?.fieldJSON) } }
  package var scaleDown: HPAScalingRules? { get { storage.optional(540, "scaleDown") } set { storage.set("scaleDown", newValue?.fieldJSON) } }
}

/// api.autoscaling.v2.HorizontalPodAutoscalerCondition
package struct HorizontalPodAutoscalerCondition: View {
  package static var type: TypeID { TypeID(index: 280) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var status: ConditionStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
  package var lastTransitionTime: Timestamp? { get { storage.optional(312, "lastTransitionTime") } set { storage.set("lastTransitionTime", newValue?.fieldJSON) } }
  package var reason: String { get { storage.value(486, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var message: String { get { storage.value(346, "message") } set { storage.putUnlessZero("message", newValue) } }
}

/// api.autoscaling.v2.HorizontalPodAutoscalerSpec
package struct HorizontalPodAutoscalerSpec: View {
  package static var type: TypeID { TypeID(index: 282) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var scaleTargetRef: CrossVersionObjectReference { get { storage.value(542, "scaleTargetRef") } set { storage.put("scaleTargetRef", newValue) } }
  package var minReplicas: Int? { get { storage.optional(354, "minReplicas") } set { storage.set("minReplicas", newValue?.fieldJSON) } }
  package var maxReplicas: Int { get { storage.value(340, "maxReplicas") } set { storage.put("maxReplicas", newValue) } }
  package var metrics: [MetricSpec] { get { storage.value(349, "metrics") } set { storage.putUnlessZero("metrics", newValue) } }
  package var behavior: HorizontalPodAutoscalerBehavior? { get { storage.optional(56, "behavior") } set { storage.set("behavior", newValue?.fieldJSON) } }
}

/// api.autoscaling.v2.HorizontalPodAutoscalerStatus
package struct HorizontalPodAutoscalerStatus: View {
  package static var type: TypeID { TypeID(index: 283) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var observedGeneration: Int? { get { storage.optional(398, "observedGeneration") } set { storage.set("observedGeneration", newValue?.fieldJSON) } }
  package var lastScaleTime: Timestamp? { get { storage.optional(307, "lastScaleTime") } set { storage.set("lastScaleTime", newValue?.fieldJSON) } }
  package var currentReplicas: Int { get { storage.value(127, "currentReplicas") } set { storage.putUnlessZero("currentReplicas", newValue) } }
  package var desiredReplicas: Int { get { storage.value(147, "desiredReplicas") } set { storage.put("desiredReplicas", newValue) } }
  package var currentMetrics: [MetricStatus] { get { storage.value(125, "currentMetrics") } set { storage.putUnlessZero("currentMetrics", newValue) } }
  package var conditions: [HorizontalPodAutoscalerCondition] { get { storage.value(97, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
}

/// api.autoscaling.v2.MetricIdentifier
package struct MetricIdentifier: View {
  package static var type: TypeID { TypeID(index: 284) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var selector: LabelSelectorSpec? { get { storage.optional(567, "selector") } set { storage.set("selector", newValue?.fieldJSON) } }
}

/// api.autoscaling.v2.MetricSpec
package struct MetricSpec: View {
  package static var type: TypeID { TypeID(index: 285) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var object: ObjectMetricSource? { get { storage.optional(397, "object") } set { storage.set("object", newValue?.fieldJSON) } }
  package var pods: PodsMetricSource? { get { storage.optional(445, "pods") } set { storage.set("pods", newValue?.fieldJSON) } }
  package var resource: ResourceMetricSource? { get { storage.optional(510, "resource") } set { storage.set("resource", newValue?.fieldJSON) } }
  package var containerResource: ContainerResourceMetricSource? { get { storage.optional(110, "containerResource") } set { storage.set("containerResource", newValue?.fieldJSON) } }
  package var external: ExternalMetricSource? { get { storage.optional(195, "external") } set { storage.set("external", newValue?.fieldJSON) } }
}

/// api.autoscaling.v2.MetricStatus
package struct MetricStatus: View {
  package static var type: TypeID { TypeID(index: 286) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var object: ObjectMetricStatus? { get { storage.optional(397, "object") } set { storage.set("object", newValue?.fieldJSON) } }
  package var pods: PodsMetricStatus? { get { storage.optional(445, "pods") } set { storage.set("pods", newValue?.fieldJSON) } }
  package var resource: ResourceMetricStatus? { get { storage.optional(510, "resource") } set { storage.set("resource", newValue?.fieldJSON) } }
  package var containerResource: ContainerResourceMetricStatus? { get { storage.optional(110, "containerResource") } set { storage.set("containerResource", newValue?.fieldJSON) } }
  package var external: ExternalMetricStatus? { get { storage.optional(195, "external") } set { storage.set("external", newValue?.fieldJSON) } }
}

/// api.autoscaling.v2.MetricTarget
package struct MetricTarget: View {
  package static var type: TypeID { TypeID(index: 287) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var value: Quantity? { get { storage.optional(693, "value") } set { storage.set("value", newValue?.fieldJSON) } }
  package var averageValue: Quantity? { get { storage.optional(49, "averageValue") } set { storage.set("averageValue", newValue?.fieldJSON) } }
  package var averageUtilization: Int? { get { storage.optional(48, "averageUtilization") } set { storage.set("averageUtilization", newValue?.fieldJSON) } }
}

/// api.autoscaling.v2.MetricValueStatus
package struct MetricValueStatus: View {
  package static var type: TypeID { TypeID(index: 288) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var value: Quantity? { get { storage.optional(693, "value") } set { storage.set("value", newValue?.fieldJSON) } }
  package var averageValue: Quantity? { get { storage.optional(49, "averageValue") } set { storage.set("averageValue", newValue?.fieldJSON) } }
  package var averageUtilization: Int? { get { storage.optional(48, "averageUtilization") } set { storage.set("averageUtilization", newValue?.fieldJSON) } }
}

/// api.autoscaling.v2.ObjectMetricSource
package struct ObjectMetricSource: View {
  package static var type: TypeID { TypeID(index: 289) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var describedObject: CrossVersionObjectReference { get { storage.value(144, "describedObject") } set { storage.put("describedObject", newValue) } }
  package var target: MetricTarget { get { storage.value(641, "target") } set { storage.put("target", newValue) } }
  package var metric: MetricIdentifier { get { storage.value(348, "metric") } set { storage.put("metric", newValue) } }
}

/// api.autoscaling.v2.ObjectMetricStatus
package struct ObjectMetricStatus: View {
  package static var type: TypeID { TypeID(index: 290) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var metric: MetricIdentifier { get { storage.value(348, "metric") } set { storage.put("metric", newValue) } }
  package var current: MetricValueStatus { get { storage.value(123, "current") } set { storage.put("current", newValue) } }
  package var describedObject: CrossVersionObjectReference { get { storage.value(144, "describedObject") } set { storage.put("describedObject", newValue) } }
}

/// api.autoscaling.v2.PodsMetricSource
package struct PodsMetricSource: View {
  package static var type: TypeID { TypeID(index: 291) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var metric: MetricIdentifier { get { storage.value(348, "metric") } set { storage.put("metric", newValue) } }
  package var target: MetricTarget { get { storage.value(641, "target") } set { storage.put("target", newValue) } }
}

/// api.autoscaling.v2.PodsMetricStatus
package struct PodsMetricStatus: View {
  package static var type: TypeID { TypeID(index: 292) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var metric: MetricIdentifier { get { storage.value(348, "metric") } set { storage.put("metric", newValue) } }
  package var current: MetricValueStatus { get { storage.value(123, "current") } set { storage.put("current", newValue) } }
}

/// api.autoscaling.v2.ResourceMetricSource
package struct ResourceMetricSource: View {
  package static var type: TypeID { TypeID(index: 293) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var target: MetricTarget { get { storage.value(641, "target") } set { storage.put("target", newValue) } }
}

/// api.autoscaling.v2.ResourceMetricStatus
package struct ResourceMetricStatus: View {
  package static var type: TypeID { TypeID(index: 294) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var name: String { get { storage.value(362, "name") } set { storage.put("name", newValue) } }
  package var current: MetricValueStatus { get { storage.value(123, "current") } set { storage.put("current", newValue) } }
}
