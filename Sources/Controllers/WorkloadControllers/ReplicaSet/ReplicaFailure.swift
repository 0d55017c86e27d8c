internal import KubeObject
internal import KubeTypes

/// The condition that tells why pods could not be created or deleted, for example because of a quota.
enum ReplicaFailure {
  static let conditionType = "ReplicaFailure"

  /// Adds the condition. An existing one keeps its message, or each retry would write the status.
  static func set(in status: inout ReplicaSetStatus, reason: String, message: String, now: Timestamp) {
    guard !status.conditions.contains(where: { $0.type == conditionType }) else { return }
    let condition = ReplicaSetCondition.with {
      $0.type = conditionType
      $0.status = .true
      $0.lastTransitionTime = now
      $0.reason = reason
      $0.message = message
    }
    status.conditions.append(condition)
  }

  static func clear(in status: inout ReplicaSetStatus) {
    if !status.conditions.isEmpty { status.conditions.removeAll { $0.type == conditionType } }
  }
}
