internal import KubeTypes

/// The annotations and the label that tie ReplicaSets to their Deployment. kubectl reads them too.
enum DeploymentAnnotation {
  static let revision = "deployment.kubernetes.io/revision"
  /// The revisions that a ReplicaSet had before rollbacks to it, separated by commas.
  static let revisionHistory = "deployment.kubernetes.io/revision-history"
  /// The Deployment's replicas when the ReplicaSet was last scaled. A difference marks a scaling event.
  static let desiredReplicas = "deployment.kubernetes.io/desired-replicas"
  /// The same with the surge, which is the base of proportional scaling.
  static let maxReplicas = "deployment.kubernetes.io/max-replicas"
  static let rollbackTo = "deprecated.deployment.rollback.to"
  static let templateHashLabel = "pod-template-hash"

  /// The annotations that are not copied between a Deployment and its ReplicaSets.
  static let uncopied: Set<String> = [
    "kubectl.kubernetes.io/last-applied-configuration", revision, revisionHistory, desiredReplicas,
    maxReplicas,
    rollbackTo,
  ]
}

extension ReplicaSet {
  private static let revisionHistoryLengthLimit = 2000

  var size: Int { spec.replicas ?? 1 }

  /// Whether the status describes the current spec.
  var isObserved: Bool { status.observedGeneration >= metadata.generation }

  /// The revision, which is 0 if there is none, and nil if the annotation is not a number.
  var revision: Int? {
    let text = annotations[DeploymentAnnotation.revision] ?? ""
    return text.isEmpty ? 0 : Int(text)
  }

  /// The template as the Deployment had it.
  var templateWithoutHash: PodTemplateSpec { spec.template.withoutHash }

  func count(inAnnotation key: String) -> Int? {
    annotations[key].flatMap { Int32($0) }.flatMap { $0 >= 0 ? Int($0) : nil }
  }

  /// Gives this ReplicaSet a higher revision, and remembers the one that it had.
  mutating func raiseRevision(to number: Int) {
    guard let revision, revision < number else { return }
    if let former = annotations[DeploymentAnnotation.revision] {
      var history = (annotations[DeploymentAnnotation.revisionHistory] ?? "").split(separator: ",")[...]
      history.append(former[...])
      var length = history.reduce(-1) { $0 + $1.utf8.count + 1 }
      while length > Self.revisionHistoryLengthLimit { length -= history.removeFirst().utf8.count + 1 }
      metadata.annotations[DeploymentAnnotation.revisionHistory] = history.joined(separator: ",")
    }
    metadata.annotations[DeploymentAnnotation.revision] = String(number)
  }
}

extension PodTemplateSpec {
  var withoutHash: PodTemplateSpec {
    guard metadata.labels[DeploymentAnnotation.templateHashLabel] != nil else { return self }
    return with { $0.metadata.labels[DeploymentAnnotation.templateHashLabel] = nil }
  }
}
