internal import KubeObject
internal import KubeTypes

/// The last two instances of a container. It remembers those that the runtime has lost, so that the restart count
/// goes on and a container that has finished does not run again.
struct InstanceHistory: Sendable {
  private(set) var current: ContainerInstance?
  private(set) var previous: ContainerInstance?
  /// An instance in the runtime that is older than `previous`.
  private(set) var obsoleteID: String?

  /// The end of an instance of which nothing more is known.
  static func unknownExit(at time: Timestamp) -> ContainerInstance.Exit {
    ContainerInstance.Exit(
      code: 137, reason: "ContainerStatusUnknown",
      message: "The container could not be located when the pod was terminated", finishedAt: time)
  }

  /// Takes what the runtime has now.
  mutating func observe(_ instances: [ContainerInstance], now: Timestamp) {
    let lost = [previous, current].compactMap { known -> ContainerInstance? in
      guard var known, !instances.contains(where: { $0.id == known.id }) else { return nil }
      if known.isRunning { known.exit = Self.unknownExit(at: now) }
      // It cannot be started any more.
      if known.exit == nil { known.sandboxID = "" }
      return known
    }
    let all = lost.isEmpty ? instances : (lost + instances).sorted { $0.attempt < $1.attempt }
    current = all.last
    previous = all.dropLast().last
    obsoleteID = all.dropLast(2).first { old in instances.contains { $0.id == old.id } }?.id
  }

  /// Takes what an earlier kubelet has reported. `observe` must follow.
  mutating func restore(from status: ContainerStatus, now: Timestamp) {
    let states = [status.lastState, status.state].filter { $0.running != nil || $0.terminated != nil }
    for (age, state) in states.reversed().enumerated() {
      var instance = ContainerInstance(
        id: state.terminated?.containerID ?? status.containerID, name: status.name, sandboxID: "",
        attempt: status.restartCount - age, image: status.image, imageID: status.imageID)
      instance.startedAt = state.running?.startedAt ?? state.terminated?.startedAt
      instance.exit = state.terminated.map {
        .init(code: $0.exitCode, reason: $0.reason, message: $0.message, finishedAt: $0.finishedAt ?? now)
      }
      if age == 0 { current = instance } else { previous = instance }
    }
  }
}
