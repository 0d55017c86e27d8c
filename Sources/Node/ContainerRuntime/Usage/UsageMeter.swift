internal import CRI
internal import KubeObject
internal import Kubelet
internal import PodEnvironment

/// Measures the node and its pods from their cgroups, and containers through the runtime. A runtime that is away or
/// hangs leaves gaps, but does not keep the node's figures from eviction.
actor UsageMeter {
  private static let runtimeTimeout = Duration.seconds(5)

  private let client: CRIClient
  private let volumes: VolumeMeter
  private let cgroups: PodCgroups
  private let logs: LogFiles
  private let rootDirectory: String
  private let memoryBytes: Int
  private var imageDirectory: String?
  private var rates = CPURates()

  init(
    client: CRIClient, environment: PodEnvironment, cgroups: PodCgroups, settings: ContainerRuntime.Settings,
    memoryBytes: Int
  ) {
    self.client = client
    volumes = VolumeMeter(timeout: .seconds(1)) { uid in
      var disks: VolumeMeter.Volumes = [:]
      for volume in await environment.volumeUsage(podUID: uid) {
        disks[volume.name] = ResourceUsage.Disk(bytes: Int(volume.usedBytes), inodes: Int(volume.usedInodes))
      }
      return disks
    }
    self.cgroups = cgroups
    self.memoryBytes = memoryBytes
    logs = LogFiles(settings)
    rootDirectory = settings.rootDirectory
  }

  func measure(_ records: [String: PodRecord], includingDisks: Bool) async -> ResourceUsage {
    let pods = records.filter { $0.value.sandboxes.last?.state == .ready }.sorted { $0.key < $1.key }
    let disks = includingDisks ? await volumes.usage(of: pods.map(\.key)) : [:]
    let statistics = pods.isEmpty ? [:] : await containerStatistics()
    var usage = await node(includingDisks: includingDisks)
    usage.cpu = rates.complete(usage.cpu, key: "", start: nil)
    var keys: Set = [""]
    for (uid, record) in pods {
      var pod = await pod(uid, record)
      pod.cpu = rates.complete(pod.cpu, key: uid, start: pod.startTime)
      keys.insert(uid)
      for container in record.containers where container.state == .running {
        keys.insert(container.id)
        pod.containers.append(
          await self.container(container, statistics[container.id], includingDisks: includingDisks))
      }
      pod.volumes = disks[uid] ?? [:]
      usage.pods.append(pod)
    }
    rates.keep(only: keys)
    return usage
  }

  private func containerStatistics() async -> [String: CRIContainerStats] {
    let listed = try? await withTimeout(Self.runtimeTimeout) { [client] in try await client.containerStats() }
    return Dictionary((listed ?? []).map { ($0.attributes.id, $0) }) { first, _ in first }
  }

  private func node(includingDisks: Bool) async -> ResourceUsage {
    if includingDisks, imageDirectory == nil {
      imageDirectory = try? await withTimeout(Self.runtimeTimeout) { [client] in
        try await client.imageFilesystem()?.filesystem.mountpoint
      }
    }
    let measured = try? await Files.work {
      [tree = cgroups.tree, memoryBytes, rootDirectory, imageDirectory] in
      var usage = ResourceUsage(time: .current)
      usage.startTime = MachineInfo.bootTime()
      usage.cpu = tree.cpuNanoseconds(of: "").map {
        ResourceUsage.CPU(time: usage.time, usageNanoseconds: $0)
      }
      if var memory = tree.memory(of: "", at: usage.time) {
        memory.availableBytes = min(
          max(0, memoryBytes - memory.workingSetBytes), memory.availableBytes ?? .max)
        usage.memory = memory
      }
      guard includingDisks else { return usage }
      usage.processes = MachineInfo.processes()
      usage.nodeFileSystem = Files.fileSystem(rootDirectory)
      usage.imageFileSystem = imageDirectory.flatMap(Files.fileSystem)
      return usage
    }
    return measured ?? ResourceUsage(time: .current)
  }

  private func pod(_ uid: String, _ record: PodRecord) async -> ResourceUsage.Pod {
    var named = ResourceUsage.Pod(uid: uid, namespace: record.namespace, name: record.name)
    named.startTime = record.sandboxes.last.map { Timestamp(unixNanoseconds: $0.createdAt) }
    let measured = try? await Files.work { [cgroups, named] in
      guard let cgroup = cgroups.find(podUID: uid) else { return named }
      var pod = named
      let time = Timestamp.current
      pod.cpu = cgroups.tree.cpuNanoseconds(of: cgroup).map {
        ResourceUsage.CPU(time: time, usageNanoseconds: $0)
      }
      pod.memory = cgroups.tree.memory(of: cgroup, at: time)
      pod.processCount = cgroups.tree.processCount(of: cgroup)
      return pod
    }
    return measured ?? named
  }

  private func container(
    _ record: ContainerRecord, _ statistics: CRIContainerStats?, includingDisks: Bool
  ) async -> ResourceUsage.Container {
    var container = ResourceUsage.Container(name: record.instance.name)
    container.startTime = record.instance.startedAt
    if includingDisks {
      container.logs = try? await Files.work { [logs] in logs.usage(besideLog: record.logPath) }
    }
    guard let statistics else { return container }
    func number(_ value: CRIUInt64Value) -> Int { Int(clamping: value.value) }
    let time = statistics.hasCpu ? Timestamp(unixNanoseconds: statistics.cpu.timestamp) : .current
    if statistics.hasCpu {
      let sample = ResourceUsage.CPU(
        time: time, usageNanoseconds: number(statistics.cpu.usageCoreNanoSeconds))
      container.cpu = rates.complete(sample, key: record.id, start: container.startTime)
    }
    if statistics.hasMemory {
      let given = statistics.memory
      var memory = ResourceUsage.Memory(time: time, workingSetBytes: number(given.workingSetBytes))
      if given.availableBytes.value > 0 { memory.availableBytes = number(given.availableBytes) }
      memory.usageBytes = number(given.usageBytes)
      memory.rssBytes = number(given.rssBytes)
      memory.pageFaults = number(given.pageFaults)
      memory.majorPageFaults = number(given.majorPageFaults)
      container.memory = memory
    }
    if includingDisks, statistics.hasWritableLayer {
      let layer = statistics.writableLayer
      container.writableLayer = ResourceUsage.Disk(
        bytes: number(layer.usedBytes), inodes: number(layer.inodesUsed))
    }
    return container
  }
}
