internal import Timing

/// Which volumes the next plan has to look at, so that its work does not grow with the number of volumes on the node.
///
/// A volume with an open step has a call in flight, has changed, waits for a time, or waits for a pod that has its
/// most calls. Volumes go by their unique names, and pods by their UIDs.
struct VolumeAgenda: Sendable {
  /// A pod decides how many volumes it has.
  static let maxCallsPerPod = 8

  private var changed: Set<String> = []
  /// A timer that differs from its volume's wake time is outdated, and does nothing.
  private var timers = TimerQueue<String>()
  private var wakeTimes: [String: Duration] = [:]
  /// The pod of each call in flight, by volume.
  private var callers: [String: String] = [:]
  private var callCounts: [String: Int] = [:]
  /// The volumes that wait for a call of the pod to end.
  private var queues: [String: Set<String>] = [:]

  var nextWakeTime: Duration? { timers.nextDeadline }

  mutating func noteChange(of volume: String) { changed.insert(volume) }

  mutating func wake(_ volume: String, at time: Duration?) {
    guard exchange(&wakeTimes[volume], with: time) != time, let time else { return }
    timers.insert(volume, at: time)
  }

  /// The volumes that have changed or whose time has come, in a fixed order.
  mutating func takeDue(at now: Duration) -> [String] {
    while let (time, volume) = timers.popDue(at: now) {
      guard wakeTimes[volume] == time else { continue }
      wakeTimes[volume] = nil
      changed.insert(volume)
    }
    return exchange(&changed, with: []).sorted()
  }

  /// Returns false if the pod has its most calls. The volume then waits in the pod's queue.
  mutating func beginCall(on volume: String, for pod: String) -> Bool {
    guard hasRoom(pod) else {
      queues[pod, default: []].insert(volume)
      return false
    }
    callCounts[pod, default: 0] += 1
    callers[volume] = pod
    return true
  }

  /// Returns the call's pod, if it had one.
  mutating func endCall(on volume: String) -> String? {
    guard let pod = callers.removeValue(forKey: volume), let count = callCounts[pod] else { return nil }
    callCounts[pod] = count > 1 ? count - 1 : nil
    return pod
  }

  /// The next volume that waits for the pod, while the pod has room for a call.
  mutating func takeQueued(for pod: String) -> String? {
    guard hasRoom(pod), let volume = queues[pod]?.min() else { return nil }
    queues[pod]?.remove(volume)
    if queues[pod]?.isEmpty == true { queues[pod] = nil }
    return volume
  }

  private func hasRoom(_ pod: String) -> Bool { callCounts[pod, default: 0] < Self.maxCallsPerPod }
}

extension VolumeAgenda {
  /// Whether both wait for the same times and the same calls, apart from what is outdated in `self`.
  func covers(_ other: VolumeAgenda) -> Bool {
    let isAwake = wakeTimes.values.allSatisfy { time in nextWakeTime.map { $0 <= time } ?? false }
    return isAwake && wakeTimes == other.wakeTimes
      && other.queues.allSatisfy { $0.value.isSubset(of: queues[$0.key] ?? []) }
      && queues.keys.allSatisfy { !hasRoom($0) }
  }

  /// An agenda that knows only the calls in flight, and for which all these volumes have changed.
  func restarted(with volumes: some Sequence<String>) -> VolumeAgenda {
    var agenda = VolumeAgenda()
    (agenda.changed, agenda.callers) = (Set(volumes), callers)
    for pod in callers.values { agenda.callCounts[pod, default: 0] += 1 }
    return agenda
  }
}
