internal import KubeObject
internal import KubeTypes

enum JobConditionType: String {
  case suspended = "Suspended"
  /// The Job will be complete once its pods are gone (KEP-3998).
  case successCriteriaMet = "SuccessCriteriaMet"
  /// The Job will have failed once its pods are gone (KEP-3329).
  case failureTarget = "FailureTarget"
  case complete = "Complete"
  case failed = "Failed"
}

extension JobStatus {
  /// Returns the condition if it is true.
  func condition(_ type: JobConditionType) -> JobCondition? {
    conditions.first { $0.type == type.rawValue && $0.status == .true }
  }

  /// The condition Complete or Failed, if one is true.
  var finalCondition: JobCondition? { condition(.complete) ?? condition(.failed) }

  /// Returns whether anything changed. A false condition is not added.
  @discardableResult
  mutating func setCondition(
    _ type: JobConditionType, _ status: ConditionStatus, reason: String, message: String, at now: Timestamp
  ) -> Bool {
    let condition = JobCondition.with {
      $0.type = type.rawValue
      $0.status = status
      $0.lastProbeTime = now
      $0.lastTransitionTime = now
      $0.reason = reason
      $0.message = message
    }
    guard let index = conditions.firstIndex(where: { $0.type == type.rawValue }) else {
      if status == .true { conditions.append(condition) }
      return status == .true
    }
    let old = conditions[index]
    guard old.status != status || old.reason != reason || old.message != message else { return false }
    conditions[index] = condition
    return true
  }
}

extension Job {
  var isFinished: Bool { status.finalCondition != nil }
  var isSuspended: Bool { spec.suspend == true }
  var isIndexed: Bool { spec.completionMode == "Indexed" }

  /// Whether another controller, such as Kueue, runs this Job (KEP-4368).
  var isManagedElsewhere: Bool { spec.managedBy.map { $0 != "kubernetes.io/job-controller" } ?? false }

  /// Whether a terminating pod is neither counted as failed nor replaced until it has stopped (KEP-3939).
  var replacesOnlyFailedPods: Bool { spec.podReplacementPolicy == "Failed" || spec.podFailurePolicy != nil }
}
