internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// Creations and deletions of interchangeable pods, with the events that upstream records for them.
extension PlannedRequest {
  static func create(_ pod: Pod, for owner: some ResourceView) -> Self {
    Self(
      .create(pod),
      onSuccess: SuccessEvent(owner, reason: "SuccessfulCreate", message: "Created pod: \(pod.name)"),
      onFailure: FailureEvent(owner, reason: "FailedCreate", prefix: "Error creating: "))
  }

  static func delete(_ pod: Pod, for owner: some ResourceView) -> Self {
    Self(
      .delete(pod),
      onSuccess: SuccessEvent(owner, reason: "SuccessfulDelete", message: "Deleted pod: \(pod.name)"),
      onFailure: FailureEvent(owner, reason: "FailedDelete", prefix: "Error deleting: "))
  }
}

extension LabelSelector {
  /// The selector of a workload, or nil if it is invalid or selects everything. The API server refuses both.
  init?(ofWorkload spec: LabelSelectorSpec?) {
    guard let selector = try? LabelSelector(spec), !selector.isEverything else { return nil }
    self = selector
  }
}
