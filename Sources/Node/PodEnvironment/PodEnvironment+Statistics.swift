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
  /// A measurement takes a thread or a connection, and a pod decides how many volumes it has.
  private static let maxMeasurementsPerPod = 4

  /// Volumes are measured only when somebody asks, each at most once at a time. One that has not answered within
  /// `timeout` is reported as it was before.
  package func volumeStatistics(timeout: Duration = .milliseconds(500)) async -> [VolumeStatistics] {
    var started: [Task<Void, Never>] = []
    for (uid, tracked) in pods {
      guard tracked.volumes.count > tracked.plugins.count else { continue }
      for spec in tracked.pod.spec.volumes {
        let name = spec.name
        guard tracked.plugins[name] == nil, let volume = tracked.volumes[name], !volume.isImage else {
          continue
        }
        let former = tracked.measurements[name]
        if let former, former.time.map({ .now - $0 < Self.maxMeasurementAge }) ?? true { continue }
        pods[uid]?.measurements[name] = Measurement(statistics: former?.statistics)
        pods[uid]?.unmeasured[volume.path, default: []].append((name, tracked.pod.claimName(of: spec)))
      }
      for _ in 0..<min(Self.maxMeasurementsPerPod - tracked.measuringTasks, pods[uid]?.unmeasured.count ?? 0)
      {
        pods[uid]?.measuringTasks += 1
        started.append(Task { await measureVolumes(of: tracked.pod) })
      }
    }
    if !started.isEmpty {
      let wait = Task<Void, Never> { try? await Task.sleep(for: timeout) }
      Task { [started] in
        for task in started { await task.value }
        wait.cancel()
      }
      await wait.value
    }
    return pods.values.flatMap { $0.measurements.values.compactMap(\.statistics) }
      .sorted { ($0.podUID, $0.volume) < ($1.podUID, $1.volume) }
  }

  /// The series of the operations on volumes and of their number, in Prometheus' text format.
  package func volumeMetrics() async -> [UInt8] {
    let counts = Dictionary(pods.values.flatMap(\.plugins.values).map { ($0, 1) }, uniquingKeysWith: +)
    return await volumeService?.metrics(others: counts) ?? []
  }

  private func measureVolumes(of pod: Pod) async {
    while let (path, volumes) = pods[pod.uid]?.unmeasured.popFirst() {
      let usage = await volumeService?.usage(at: path, podUID: pod.uid)
      for (name, claim) in volumes {
        let statistics = usage.map { usage in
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
    pods[pod.uid]?.measuringTasks -= 1
  }
}
