internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// Works out a Deployment's status: its counts, and the conditions Available, Progressing and ReplicaFailure.
struct DeploymentProgress {
  /// The reasons of the Progressing condition.
  enum Reason: String {
    case created = "NewReplicaSetCreated"
    case found = "FoundNewReplicaSet"
    case createFailed = "ReplicaSetCreateError"
    case advanced = "ReplicaSetUpdated"
    case complete = "NewReplicaSetAvailable"
    case timedOut = "ProgressDeadlineExceeded"
    case paused = "DeploymentPaused"
    case resumed = "DeploymentResumed"

    var status: ConditionStatus {
      switch self {
      case .created, .found, .advanced, .complete: .true
      case .createFailed, .timedOut: .false
      case .paused, .resumed: .unknown
      }
    }
  }

  private static let progressing = "Progressing"

  private let deployment: Deployment
  private let now: Timestamp
  private var status: DeploymentStatus
  private var revision: String?

  init(_ deployment: Deployment, now: Timestamp) {
    self.deployment = deployment
    self.now = now
    status = deployment.status
    revision = deployment.annotations[DeploymentAnnotation.revision]
  }

  /// The Deployment with its new status, or nil if nothing changed. The status subresource takes annotations
  /// too.
  var changed: Deployment? {
    if status == deployment.status, revision == deployment.annotations[DeploymentAnnotation.revision] {
      return nil
    }
    return deployment.with {
      $0.status = status
      if let revision { $0.metadata.annotations[DeploymentAnnotation.revision] = revision }
    }
  }

  /// Whether the Deployment has only new pods, all of them available.
  var isComplete: Bool {
    let replicas = deployment.spec.replicas ?? 1
    return status.updatedReplicas == replicas && status.replicas == replicas
      && status.availableReplicas == replicas
  }

  /// The time until the rollout times out, or nil if it cannot.
  var timeLeft: Duration? {
    guard let deadline, let condition = condition(Self.progressing), reason != .complete, reason != .timedOut
    else { return nil }
    return .seconds(deadline) - now.elapsed(since: condition.lastUpdateTime ?? Timestamp(seconds: 0))
  }

  private var deadline: Int? {
    deployment.spec.progressDeadlineSeconds.flatMap { $0 == Int32.max ? nil : $0 }
  }
  private var reason: Reason? { condition(Self.progressing).flatMap { Reason(rawValue: $0.reason) } }

  /// Sets the Progressing condition, which exists only with a deadline.
  mutating func report(_ reason: Reason, _ message: String) {
    guard deadline != nil else { return }
    set(Self.progressing, reason.status, reason.rawValue, message, refreshing: reason == .advanced)
  }

  /// Notes a pause or its end, so that the time in between does not count towards the deadline.
  mutating func notePause() {
    guard reason != .timedOut, deployment.spec.paused != (reason == .paused) else { return }
    if deployment.spec.paused {
      report(.paused, "Deployment is paused")
    } else {
      report(.resumed, "Deployment is resumed")
    }
  }

  mutating func noteNewSet(_ set: ReplicaSet, wasCreated: Bool) {
    revision = set.annotations[DeploymentAnnotation.revision]
    if wasCreated {
      report(.created, "Created new replica set \"\(set.name)\"")
    } else if condition(Self.progressing) == nil {
      report(.found, "Found new replica set \"\(set.name)\"")
    }
  }

  mutating func noteCollision() {
    status.collisionCount = ((status.collisionCount ?? 0) + 1) % Int(Int32.max)
  }

  /// Adds up the ReplicaSets, and sets the Available condition.
  mutating func count(_ sets: [ReplicaSet], newSet: ReplicaSet?) {
    func sum(_ count: (ReplicaSet) -> Int) -> Int { Int(Int32(clamping: sets.reduce(0) { $0 + count($1) })) }
    status.observedGeneration = deployment.metadata.generation
    status.replicas = sum(\.status.replicas)
    status.updatedReplicas = newSet?.status.replicas ?? 0
    status.readyReplicas = sum(\.status.readyReplicas)
    status.availableReplicas = sum(\.status.availableReplicas)
    status.unavailableReplicas = max(0, sum(\.size) - status.availableReplicas)
    // An observed ReplicaSet without this count comes from a cluster that does not report it (KEP-3973).
    let isKnown = sets.allSatisfy {
      $0.status.terminatingReplicas != nil || $0.status.observedGeneration == 0
    }
    status.terminatingReplicas = isKnown ? sum { $0.status.terminatingReplicas ?? 0 } : nil
    if status.availableReplicas >= RolloutBounds(deployment.spec).minAvailable {
      set("Available", .true, "MinimumReplicasAvailable", "Deployment has minimum availability.")
    } else {
      set("Available", .false, "MinimumReplicasUnavailable", "Deployment does not have minimum availability.")
    }
  }

  /// Compares the counts with the former ones to set the Progressing condition, and passes on a
  /// ReplicaFailure.
  mutating func judge(_ sets: [ReplicaSet], newSet: ReplicaSet?) {
    let subject = newSet.map { "ReplicaSet \"\($0.name)\"" } ?? "Deployment \"\(deployment.name)\""
    if deadline == nil {
      remove(Self.progressing)
    } else if reason == .complete, status.replicas == status.updatedReplicas {
      // Scaling and failing pods do not reopen a finished rollout.
    } else if isComplete {
      report(.complete, "\(subject) has successfully progressed.")
    } else if hasAdvanced {
      report(.advanced, "\(subject) is progressing.")
    } else if let timeLeft, timeLeft < .zero {
      report(.timedOut, "\(subject) has timed out progressing.")
    }

    let type = ReplicaFailure.conditionType
    let conditions = ((newSet.map { [$0] } ?? []) + sets).flatMap(\.status.conditions)
    if let failure = conditions.first(where: { $0.type == type }) {
      set(type, failure.status, failure.reason, failure.message, at: failure.lastTransitionTime)
    } else {
      remove(type)
    }
  }

  private var hasAdvanced: Bool {
    let former = deployment.status
    return status.updatedReplicas > former.updatedReplicas || status.readyReplicas > former.readyReplicas
      || status.availableReplicas > former.availableReplicas
      || status.replicas - status.updatedReplicas < former.replicas - former.updatedReplicas
  }

  private func condition(_ type: String) -> DeploymentCondition? {
    status.conditions.first { $0.type == type }
  }

  private mutating func remove(_ type: String) {
    if condition(type) != nil { status.conditions.removeAll { $0.type == type } }
  }

  /// Moves the condition to the end of the list with new content. One with the same status and reason stays
  /// as it is, unless `refreshing`.
  private mutating func set(
    _ type: String, _ state: ConditionStatus, _ reason: String, _ message: String, at time: Timestamp? = nil,
    refreshing: Bool = false
  ) {
    let former = condition(type).flatMap { $0.status == state ? $0 : nil }
    if former?.reason == reason, !refreshing { return }
    let condition = DeploymentCondition.with {
      $0.type = type
      $0.status = state
      $0.lastUpdateTime = time ?? now
      $0.lastTransitionTime = former?.lastTransitionTime ?? time ?? now
      $0.reason = reason
      $0.message = message
    }
    remove(type)
    status.conditions.append(condition)
  }
}
