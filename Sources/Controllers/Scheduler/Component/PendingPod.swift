import ControllerRuntime
import KubeHelpers
import KubeObject
import KubeTypes

/// A pod of one of this scheduler's profiles that the watch shows without a node.
struct PendingPod: Sendable {
  /// In the last three states the pod is assumed: the cluster state has it on its node.
  enum State: Sendable {
    case gated
    /// The pod is in the queue while the scheduler is active.
    case waiting
    case bindingClaims(ClaimWait)
    case bindingVolumes(VolumeWait)
    case binding(BindingAttempt)
  }

  struct ClaimWait: Sendable {
    var node: String
    var claims: [PlannedClaim]
    var hasVolumesToBind: Bool
  }

  struct VolumeWait: Sendable {
    var node: String
    var plan: VolumePlan
    var timeout: Duration
  }

  struct BindingAttempt: Sendable {
    enum Progress: Equatable, Sendable {
      case sent(RequestID)
      case resending(at: Duration)
      case confirmed
    }

    var node: String
    var progress: Progress
    var failures = 0
    /// An earlier request may still take effect, so the pod must keep its room.
    var isInDoubt = false
  }

  var request: PodRequest
  var resourceVersion = ""
  var generation = 0
  var state = State.waiting
  var status = StatusWriter()
  /// The node for which the cluster state has the pod nominated, or an empty string.
  var nominatedNode = ""
  /// Orders the pods when the scheduler becomes active.
  var arrival: Int
  var attempts = 0
  var pausedSearch: DeviceSearch?
  var firstAttempt = Duration.zero
  var lastAttempt = Duration.zero

  var key: ObjectKey { request.info.key }
  var uid: String { request.info.uid }
  var priority: Int { request.info.priority }
  var profile: Int { request.signature.value.profile }

  /// Whether the pod is assumed, and no binding has been sent for it.
  var isBeforeBinding: Bool {
    switch state {
    case .bindingClaims, .bindingVolumes: true
    case .gated, .waiting, .binding: false
    }
  }

  var assumedNode: String? {
    switch state {
    case .gated, .waiting: nil
    case .bindingClaims(let wait): wait.node
    case .bindingVolumes(let wait): wait.node
    case .binding(let attempt): attempt.node
    }
  }
}

/// What the scheduler says in the status of a pod that it has not bound.
struct StatusReport: Equatable, Sendable {
  /// The reason of the condition `PodScheduled=False`, or an empty string if the pod has no such condition.
  var reason = ""
  var message = ""
  var nominatedNode = ""
  var extendedClaim: PodExtendedResourceClaimStatus?
}

/// Brings a pod's status to the latest report, with one write at a time and none that changes nothing.
///
/// Each write requires the resource version that the watch has shown. So a late write cannot mark a pod as
/// unschedulable after it has been bound.
struct StatusWriter: Sendable {
  enum Progress: Equatable, Sendable {
    case idle
    case sent(RequestID, version: String)
    /// The pod has changed since this version, and the watch has yet to show it.
    case outdated(version: String)
    case resending(at: Duration)
  }

  private(set) var observed = StatusReport()
  /// Nil when there is nothing left to write.
  var desired: StatusReport?
  var progress = Progress.idle
  var failures = 0

  /// What the status says, or is about to say.
  var latest: StatusReport { desired ?? observed }

  mutating func observe(_ status: PodStatus, version: String) {
    let condition = status.condition(PodConditionType.scheduled).flatMap { $0.status == .false ? $0 : nil }
    let report = StatusReport(
      reason: condition?.reason ?? "", message: condition?.message ?? "",
      nominatedNode: status.nominatedNodeName, extendedClaim: status.extendedResourceClaimStatus)
    // Equal reports keep sharing the text of the message.
    observed = desired.flatMap { $0 == report ? $0 : nil } ?? report
    if case .outdated(let old) = progress, old != version { progress = .idle }
  }

  /// Returns the strategic merge patch that turns the observed report into the given one.
  func patch(to report: StatusReport, version: String, generation: Int, at now: Timestamp) -> JSONValue {
    var status: JSONValue = [:]
    if !report.reason.isEmpty, (report.reason, report.message) != (observed.reason, observed.message) {
      let condition = PodCondition.with {
        $0.type = PodConditionType.scheduled
        $0.status = .false
        $0.reason = report.reason
        $0.message = report.message
        $0.observedGeneration = generation
        if observed.reason.isEmpty { $0.lastTransitionTime = now }
      }
      status["conditions"] = [condition.json]
    }
    if report.nominatedNode != observed.nominatedNode {
      status["nominatedNodeName"] =
        report.nominatedNode.isEmpty ? JSONValue.null : .string(report.nominatedNode)
    }
    if report.extendedClaim != observed.extendedClaim {
      status["extendedResourceClaimStatus"] = report.extendedClaim?.json ?? JSONValue.null
    }
    return ["metadata": ["resourceVersion": .string(version)], "status": status]
  }
}
