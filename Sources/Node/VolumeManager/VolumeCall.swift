internal import PlantedBugs

/// Whether a stage or a publication exists.
package enum VolumePresence: Sendable {
  case absent
  /// A call may have made it. It has to be made again before use, and undone before it is forgotten.
  case uncertain
  case present
}

/// One step on one volume. All are idempotent.
///
/// Whoever carries out `stage` or `publish` first records the volume on disk. The record is removed after the opposite
/// step has succeeded, or if `leavesNothing(after:)`.
package struct VolumeCall: Sendable {
  package enum Action: Sendable {
    case stage(VolumeUse)
    case publish(VolumeUse)
    /// Looks whether the claim has grown, and if so lets the volume follow.
    case expand(VolumeUse)
    case unpublish(podUID: String)
    case unstage

    package var name: String {
      switch self {
      case .stage: "stage"
      case .publish: "publish"
      case .expand: "expand"
      case .unpublish: "unpublish"
      case .unstage: "unstage"
      }
    }
  }

  package struct Failure: Error, Sendable {
    package var message: String
    /// The call is known to be over and to have changed nothing. After a timeout, for example, it is not.
    package var isFinal: Bool

    package init(_ message: String, isFinal: Bool) {
      self.message = message
      self.isFinal = isFinal
    }
  }

  package let action: Action
  package let record: VolumeRecord
  /// The record under which the volume is staged, if it is.
  package let staged: VolumeRecord?
  /// The state of the stage or the publication before the call.
  package let prior: VolumePresence

  package func leavesNothing(after failure: Failure) -> Bool {
    prior == .absent && (failure.isFinal || PlantedVolumeBug.trustsTimeout.isPlanted)
  }

  /// Begins with upstream's words, which tools look for in events.
  package func describe(_ failure: Failure) -> String {
    let operation =
      switch action {
      case .stage: record.isBlock ? "MapVolume.SetUpDevice" : "MountVolume.MountDevice"
      case .publish: record.isBlock ? "MapVolume.MapPodDevice" : "MountVolume.SetUp"
      case .expand: "MountVolume.NodeExpandVolume"
      case .unpublish: "UnmountVolume.TearDown"
      case .unstage: "UnmountDevice"
      }
    return "\(operation) failed for volume \"\(record.name)\" : \(failure.message)"
  }
}
