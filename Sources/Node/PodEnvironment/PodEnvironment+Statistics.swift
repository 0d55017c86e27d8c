internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import VolumeManager

extension PodEnvironment {
  struct Measurement {
    var statistics: VolumeStatistics?
    /// Nil while it is being taken.
    var time: ContinuousClock.Instant?
  }

  private static let maxMeasurementAge = Duration.seconds(10)

  /// Volumes are measured only when somebody asks, each at most once at a time. One that has not answered within half a
  /// second is reported as it was before.
  package func volumeStatistics() async -> [VolumeStatistics] {
    var started: [(uid: String, name: String)] = []
    for (uid, tracked) in pods {
      for (name, volume) in tracked.volumes where tracked.plugins[name] == nil && !volume.isImage {
        let former = tracked.measurements[name]
        if let former, former.time.map({ .now - $0 < Self.maxMeasurementAge }) ?? true { continue }
        pods[uid]?.measurements[name] = Measurement(statistics: former?.statistics)
        started.append((uid, name))
        Task { await measure(name, at: volume.path, of: tracked.pod) }
      }
    }
    for _ in 0..<50 {
      started.removeAll { pods[$0.uid]?.measurements[$0.name]?.time != nil }
      guard !started.isEmpty, (try? await Task.sleep(for: .milliseconds(10))) != nil else { break }
    }
    return pods.values.flatMap { $0.measurements.values.compactMap(\.statistics) }
      .sorted { ($0.podUID, $0.volume) < ($1.podUID, $1.volume) }
  }

  /// The series of the operations on volumes and of their number, in Prometheus' text format.
  package func volumeMetrics() async -> [UInt8] {
    let counts = Dictionary(pods.values.flatMap(\.plugins.values).map { ($0, 1) }, uniquingKeysWith: +)
    return await volumeService?.metrics(others: counts) ?? []
  }

  private func measure(_ name: String, at path: String, of pod: Pod) async {
    let statistics = await volumeService?.usage(at: path, podUID: pod.uid).map { usage in
      let claim = pod.spec.volumes.first { $0.name == name }.flatMap { pod.claimName(of: $0) }
      var result = VolumeStatistics(
        podUID: pod.uid, namespace: pod.namespace, volume: name, claim: claim, time: .now())
      (result.capacityBytes, result.availableBytes) = (usage.capacityBytes, usage.availableBytes)
      (result.usedBytes, result.inodes) = (usage.usedBytes, usage.inodes)
      (result.inodesFree, result.inodesUsed) = (usage.inodesFree, usage.inodesUsed)
      return result
    }
    pods[pod.uid]?.measurements[name] = Measurement(statistics: statistics, time: .now)
  }
}
