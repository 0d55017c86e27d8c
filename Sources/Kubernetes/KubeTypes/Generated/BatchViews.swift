// Made by scripts/generate-kube-types. Don't change by hand.
// swift-format-ignore-file

package import KubeObject
package import KubeSchema

/// api.batch.v1.CronJob
package struct CronJob: ResourceView {
  package static var type: TypeID { TypeID(index: 295) }
  package static let groupVersionKind = GroupVersionKind(group: "batch", version: "v1", kind: "CronJob")
  package static let resource = GroupVersionResource(group: "batch", version: "v1", resource: "cronjobs")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: CronJobSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: CronJobStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.batch.v1.CronJobSpec
package struct CronJobSpec: View {
  package static var type: TypeID { TypeID(index: 297) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var schedule: String { get { storage.value(544, "schedule") } set { storage.put("schedule", newValue) } }
  package var timeZone: String? { get { storage.optional(659, "timeZone") } set { storage.set("timeZone", newValue?.fieldJSON) } }
  package var startingDeadlineSeconds: Int? { get { storage.optional(601, "startingDeadlineSeconds") } set { storage.set("startingDeadlineSeconds", newValue?.fieldJSON) } }
  package var concurrencyPolicy: String { get { storage.value(95, "concurrencyPolicy") } set { storage.putUnlessZero("concurrencyPolicy", newValue) } }
  package var suspend: Bool? { get { storage.optional(635, "suspend") } set { storage.set("suspend", newValue?.fieldJSON) } }
  package var jobTemplate: JobTemplateSpec { get { storage.value(289, "jobTemplate") } set { storage.put("jobTemplate", newValue) } }
  package var successfulJobsHistoryLimit: Int? { get { storage.optional(632, "successfulJobsHistoryLimit") } set { storage.set("successfulJobsHistoryLimit", newValue?.fieldJSON) } }
  package var failedJobsHistoryLimit: Int? { get { storage.optional(203, "failedJobsHistoryLimit") } set { storage.set("failedJobsHistoryLimit", newValue?.fieldJSON) } }
}

/// api.batch.v1.CronJobStatus
package struct CronJobStatus: View {
  package static var type: TypeID { TypeID(index: 298) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var active: [ObjectReference] { get { storage.value(4, "active") } set { storage.putUnlessZero("active", newValue) } }
  package var lastScheduleTime: Timestamp? { get { storage.optional(308, "lastScheduleTime") } set { storage.set("lastScheduleTime", newValue?.fieldJSON) } }
  package var lastSuccessfulTime: Timestamp? { get { storage.optional(310, "lastSuccessfulTime") } set { storage.set("lastSuccessfulTime", newValue?.fieldJSON) } }
}

/// api.batch.v1.Job
package struct Job: ResourceView {
  package static var type: TypeID { TypeID(index: 299) }
  package static let groupVersionKind = GroupVersionKind(group: "batch", version: "v1", kind: "Job")
  package static let resource = GroupVersionResource(group: "batch", version: "v1", resource: "jobs")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: JobSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: JobStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.batch.v1.JobCondition
package struct JobCondition: View {
  package static var type: TypeID { TypeID(index: 300) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var status: ConditionStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
  package var lastProbeTime: Timestamp? { get { storage.optional(306, "lastProbeTime") } set { storage.set("lastProbeTime", newValue?.fieldJSON) } }
  package var lastTransitionTime: Timestamp? { get { storage.optional(312, "lastTransitionTime") } set { storage.set("lastTransitionTime", newValue?.fieldJSON) } }
  package var reason: String { get { storage.value(486, "reason") } set { storage.putUnlessZero("reason", newValue) } }
  package var message: String { get { storage.value(346, "message") } set { storage.putUnlessZero("message", newValue) } }
}

/// api.batch.v1.JobSpec
package struct JobSpec: View {
  package static var type: TypeID { TypeID(index: 302) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var parallelism: Int? { get { storage.optional(412, "parallelism") } set { storage.set("parallelism", newValue?.fieldJSON) } }
  package var completions: Int? { get { storage.optional(93, "completions") } set { storage.set("completions", newValue?.fieldJSON) } }
  package var activeDeadlineSeconds: Int? { get { storage.optional(5, "activeDeadlineSeconds") } set { storage.set("activeDeadlineSeconds", newValue?.fieldJSON) } }
  package var podFailurePolicy: PodFailurePolicy? { get { storage.optional(435, "podFailurePolicy") } set { storage.set("podFailurePolicy", newValue?.fieldJSON) } }
  package var successPolicy: SuccessPolicy? { get { storage.optional(630, "successPolicy") } set { storage.set("successPolicy", newValue?.fieldJSON) } }
  package var backoffLimit: Int? { get { storage.optional(53, "backoffLimit") } set { storage.set("backoffLimit", newValue?.fieldJSON) } }
  package var backoffLimitPerIndex: Int? { get { storage.optional(54, "backoffLimitPerIndex") } set { storage.set("backoffLimitPerIndex", newValue?.fieldJSON) } }
  package var maxFailedIndexes: Int? { get { storage.optional(339, "maxFailedIndexes") } set { storage.set("maxFailedIndexes", newValue?.fieldJSON) } }
  package var selector: LabelSelectorSpec? { get { storage.optional(567, "selector") } set { storage.set("selector", newValue?.fieldJSON) } }
  package var manualSelector: Bool? { get { storage.optional(330, "manualSelector") } set { storage.set("manualSelector", newValue?.fieldJSON) } }
  package var template: PodTemplateSpec { get { storage.value(649, "template") } set { storage.put("template", newValue) } }
  package var ttlSecondsAfterFinished: Int? { get { storage.optional(672, "ttlSecondsAfterFinished") } set { storage.set("ttlSecondsAfterFinished", newValue?.fieldJSON) } }
  package var completionMode: String? { get { storage.optional(91, "completionMode") } set { storage.set("completionMode", newValue?.fieldJSON) } }
  package var suspend: Bool? { get { storage.optional(635, "suspend") } set { storage.set("suspend", newValue?.fieldJSON) } }
  package var podReplacementPolicy: String? { get { storage.optional(442, "podReplacementPolicy") } set { storage.set("podReplacementPolicy", newValue?.fieldJSON) } }
  package var managedBy: String? { get { storage.optional(329, "managedBy") } set { storage.set("managedBy", newValue?.fieldJSON) } }
}

/// api.batch.v1.JobStatus
package struct JobStatus: View {
  package static var type: TypeID { TypeID(index: 303) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var conditions: [JobCondition] { get { storage.value(97, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
  package var startTime: Timestamp? { get { storage.optional(598, "startTime") } set { storage.set("startTime", newValue?.fieldJSON) } }
  package var completionTime: Timestamp? { get { storage.optional(92, "completionTime") } set { storage.set("completionTime", newValue?.fieldJSON) } }
  package var active: Int { get { storage.value(4, "active") } set { storage.putUnlessZero("active", newValue) } }
  package var succeeded: Int { get { storage.value(627, "succeeded") } set { storage.putUnlessZero("succeeded", newValue) } }
  package var failed: Int { get { storage.value(201, "failed") } set { storage.putUnlessZero("failed", newValue) } }
  package var terminating: Int? { get { storage.optional(652, "terminating") } set { storage.set("terminating", newValue?.fieldJSON) } }
  package var completedIndexes: String { get { storage.value(90, "completedIndexes") } set { storage.putUnlessZero("completedIndexes", newValue) } }
  package var failedIndexes: String? { get { storage.optional(202, "failedIndexes") } set { storage.set("failedIndexes", newValue?.fieldJSON) } }
  package var uncountedTerminatedPods: UncountedTerminatedPods? { get { storage.optional(677, "uncountedTerminatedPods") } set { storage.set("uncountedTerminatedPods", newValue?.fieldJSON) } }
  package var ready: Int? { get { storage.optional(484, "ready") } set { storage.set("ready", newValue?.fieldJSON) } }
}

/// api.batch.v1.JobTemplateSpec
package struct JobTemplateSpec: View {
  package static var type: TypeID { TypeID(index: 304) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: JobSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
}

/// api.batch.v1.PodFailurePolicy
package struct PodFailurePolicy: View {
  package static var type: TypeID { TypeID(index: 305) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var rules: [PodFailurePolicyRule] { get { storage.value(532, "rules") } set { storage.put("rules", newValue) } }
}

/// api.batch.v1.PodFailurePolicyOnExitCodesRequirement
package struct PodFailurePolicyOnExitCodesRequirement: View {
  package static var type: TypeID { TypeID(index: 306) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var containerName: String? { get { storage.optional(108, "containerName") } set { storage.set("containerName", newValue?.fieldJSON) } }
  package var `operator`: String { get { storage.value(403, "operator") } set { storage.put("operator", newValue) } }
  package var values: [Int] { get { storage.value(695, "values") } set { storage.put("values", newValue) } }
}

/// api.batch.v1.PodFailurePolicyOnPodConditionsPattern
package struct PodFailurePolicyOnPodConditionsPattern: View {
  package static var type: TypeID { TypeID(index: 307) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var type: String { get { storage.value(674, "type") } set { storage.put("type", newValue) } }
  package var status: ConditionStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.batch.v1.PodFailurePolicyRule
package struct PodFailurePolicyRule: View {
  package static var type: TypeID { TypeID(index: 308) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var action: String { get { storage.value(3, "action") } set { storage.put("action", newValue) } }
  package var onExitCodes: PodFailurePolicyOnExitCodesRequirement? { get { storage.optional(399, "onExitCodes") } set { storage.set("onExitCodes", newValue?.fieldJSON) } }
  package var onPodConditions: [PodFailurePolicyOnPodConditionsPattern] { get { storage.value(400, "onPodConditions") } set { storage.putUnlessZero("onPodConditions", newValue) } }
}

/// api.batch.v1.SuccessPolicy
package struct SuccessPolicy: View {
  package static var type: TypeID { TypeID(index: 309) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var rules: [SuccessPolicyRule] { get { storage.value(532, "rules") } set { storage.put("rules", newValue) } }
}

/// api.batch.v1.SuccessPolicyRule
package struct SuccessPolicyRule: View {
  package static var type: TypeID { TypeID(index: 310) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var succeededIndexes: String? { get { storage.optional(629, "succeededIndexes") } set { storage.set("succeededIndexes", newValue?.fieldJSON) } }
  package var succeededCount: Int? { get { storage.optional(628, "succeededCount") } set { storage.set("succeededCount", newValue?.fieldJSON) } }
}

/// api.batch.v1.UncountedTerminatedPods
package struct UncountedTerminatedPods: View {
  package static var type: TypeID { TypeID(index: 311) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var succeeded: [String] { get { storage.value(627, "succeeded") } set { storage.putUnlessZero("succeeded", newValue) } }
  package var failed: [String] { get { storage.value(201, "failed") } set { storage.putUnlessZero("failed", newValue) } }
}
