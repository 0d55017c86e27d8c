internal import KubeObject
internal import KubeSchema
internal import KubeTypes

extension StorageVersionMigration {
  enum ConditionType: String {
    case running = "Running"
    case succeeded = "Succeeded"
    case failed = "Failed"
  }

  /// The resource whose objects are rewritten.
  var target: GroupResource { GroupResource(group: spec.resource.group, resource: spec.resource.resource) }

  var hasEnded: Bool { holds(.succeeded) || holds(.failed) }

  func holds(_ type: ConditionType) -> Bool {
    status.conditions.contains { $0.type == type.rawValue && $0.status == .true }
  }

  /// Returns a copy in which the condition has changed its status at `now`.
  func setting(
    _ type: ConditionType, to value: ConditionStatus = .true, reason: String, message: String,
    at now: Timestamp
  ) -> Self {
    let condition = Condition.with {
      $0.type = type.rawValue
      $0.status = value
      $0.lastTransitionTime = now
      $0.reason = reason
      $0.message = message
    }
    var conditions = status.conditions
    if let index = conditions.firstIndex(where: { $0.type == condition.type }) {
      conditions[index] = condition
    } else {
      conditions.append(condition)
    }
    return with { $0.status.conditions = conditions }
  }
}
