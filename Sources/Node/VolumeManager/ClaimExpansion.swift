package import KubeObject
package import KubeTypes

/// The node's part in the expansion of one claim, with the statuses of KEP-1790.
package struct ClaimExpansion: Sendable {
  package struct Step: Equatable, Sendable {
    package var size: Quantity
    /// False if another node has already reported the new size of a shared volume.
    package var updatesClaim: Bool
  }

  private static let conditions = [
    "Resizing", "FileSystemResizePending", "ControllerResizeError", "NodeResizeError",
  ]

  /// The claim's capacity when the volume was first seen or last expanded here.
  private var knownSize: Quantity?
  private var hasFailedForGood = false
  /// The UID of the pod under which the driver has refused to expand a volume that is in use. The next pod tries again.
  package var refusedPod: String?

  package init() {}

  /// Whether `step` needs the PersistentVolume. That is so if no resizer reports what it has allocated. A local volume
  /// grows without a new request.
  package func needsVolume(for claim: PersistentVolumeClaim, isLocal: Bool) -> Bool {
    guard claim.status.allocatedResources["storage"] == nil else { return false }
    let (capacity, request) = (claim.status.capacity["storage"], claim.spec.resources.requests["storage"])
    return isLocal || knownSize == nil || (capacity ?? Quantity(0)) < (request ?? Quantity(0))
  }

  package mutating func step(for claim: PersistentVolumeClaim, _ volume: PersistentVolume?) -> Step? {
    guard let capacity = claim.status.capacity["storage"] else { return nil }
    let known = knownSize ?? capacity
    knownSize = known
    let status = claim.status.allocatedResourceStatuses["storage"]
    if let size = claim.status.allocatedResources["storage"] {
      if status == "NodeResizePending" || status == "NodeResizeInProgress" {
        return Step(size: size, updatesClaim: true)
      }
    } else if let size = volume?.spec.capacity["storage"], capacity < size {
      return Step(size: size, updatesClaim: true)
    }
    guard status == nil, known < capacity, claim.spec.accessModes.contains("ReadWriteMany"),
      claim.annotations["volume.kubernetes.io/node-expansion-not-required"] == nil
    else { return nil }
    return Step(size: capacity, updatesClaim: false)
  }

  package static func begun(_ claim: PersistentVolumeClaim) -> PersistentVolumeClaim {
    guard claim.status.allocatedResources["storage"] != nil else { return claim }
    return claim.with { $0.status.allocatedResourceStatuses["storage"] = "NodeResizeInProgress" }
  }

  package mutating func finished(_ claim: PersistentVolumeClaim, _ step: Step) -> PersistentVolumeClaim {
    (knownSize, hasFailedForGood) = (step.size, false)
    return claim.with {
      $0.status.capacity["storage"] = step.size
      $0.status.allocatedResourceStatuses["storage"] = nil
      $0.status.conditions.removeAll { Self.conditions.contains($0.type) }
    }
  }

  /// For a final error. A size that keeps failing is given up once the user has asked for another, so that the
  /// resizer can go on to that.
  package mutating func failed(
    _ claim: PersistentVolumeClaim, _ step: Step, message: String, isInfeasible: Bool, now: Timestamp
  ) -> PersistentVolumeClaim {
    let isSuperseded = hasFailedForGood && claim.spec.resources.requests["storage"] != step.size
    hasFailedForGood = true
    var claim = claim
    if isInfeasible || isSuperseded, claim.status.allocatedResources["storage"] != nil {
      claim.status.allocatedResourceStatuses["storage"] = "NodeResizeInfeasible"
    }
    let text = "failed to expand pvc with \(message)"
    guard !claim.status.conditions.contains(where: { $0.type == "NodeResizeError" && $0.message == text })
    else { return claim }
    claim.status.conditions.removeAll { $0.type == "NodeResizeError" }
    claim.status.conditions.append(
      .with {
        ($0.type, $0.status, $0.message, $0.lastTransitionTime) = ("NodeResizeError", .true, text, now)
      })
    return claim
  }
}
