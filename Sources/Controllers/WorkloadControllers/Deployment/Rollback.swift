internal import KubeTypes

/// A rollback that the deprecated annotation asks for. `kubectl rollout undo` patches the template instead.
struct Rollback {
  /// The Deployment to write: without the annotation, and with the old template if that was found.
  let deployment: Deployment
  let isDone: Bool
  let reason: String
  let message: String

  /// Returns nil if no rollback is asked for. Revision 0 means the one before the current template.
  init?(_ rollout: Rollout) {
    guard let wanted = rollout.deployment.annotations[DeploymentAnnotation.rollbackTo].flatMap({ Int($0) })
    else { return nil }
    var deployment = rollout.deployment
    deployment.metadata.annotations[DeploymentAnnotation.rollbackTo] = nil
    let number =
      wanted != 0 ? wanted : rollout.oldIndices.compactMap { rollout.sets[$0].revision }.reduce(0, max)
    let target = number == 0 ? nil : rollout.sets.first { $0.revision == number }
    if let target, target.templateWithoutHash != deployment.spec.template.withoutHash {
      let kept = deployment.annotations.filter { DeploymentAnnotation.uncopied.contains($0.key) }
      let restored = target.annotations.filter { !DeploymentAnnotation.uncopied.contains($0.key) }
      deployment.metadata.annotations = FieldMap(kept + restored)
      deployment.spec.template = target.templateWithoutHash
      (isDone, reason) = (true, "DeploymentRollback")
      message = "Rolled back deployment \"\(deployment.name)\" to revision \(number)"
    } else if target != nil {
      (isDone, reason) = (false, "DeploymentRollbackTemplateUnchanged")
      message =
        "The rollback revision contains the same template as current deployment \"\(deployment.name)\""
    } else {
      (isDone, reason) = (false, "DeploymentRollbackRevisionNotFound")
      message = number == 0 ? "Unable to find last revision." : "Unable to find the revision to rollback to."
    }
    self.deployment = deployment
  }
}
