internal import Kubelet

/// Measures the emptyDir volumes of pods, one pod at a time. A pod can make that take minutes by creating millions of
/// files, and eviction must get the node's other figures meanwhile.
actor VolumeMeter {
  typealias Volumes = [String: ResourceUsage.Disk]

  private let timeout: Duration
  private let measure: @Sendable (_ podUID: String) async -> Volumes
  private var latest: [String: Volumes] = [:]
  /// Set while a round of measurements runs. It ends with the round, or after `timeout`.
  private var wait: Task<Void, Never>?

  init(timeout: Duration, measure: @escaping @Sendable (_ podUID: String) async -> Volumes) {
    self.timeout = timeout
    self.measure = measure
  }

  /// By pod. A pod that has not been measured in time has its earlier figures, if any.
  func usage(of podUIDs: [String]) async -> [String: Volumes] {
    if wait == nil {
      wait = Task { [timeout] in try? await Task.sleep(for: timeout) }
      Task { await measureAll(podUIDs) }
    }
    await wait?.value
    return latest
  }

  private func measureAll(_ podUIDs: [String]) async {
    latest = latest.filter { podUIDs.contains($0.key) }
    for uid in podUIDs { latest[uid] = await measure(uid) }
    wait.take()?.cancel()
  }
}
