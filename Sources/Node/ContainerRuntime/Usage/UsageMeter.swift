internal import CRI
internal import ContainerStatistics
internal import KubeObject
internal import Kubelet
internal import PodEnvironment

/// Measures the node, its pods and their containers from their cgroups. The runtime is asked for writable layers, and
/// for containers whose cgroup is missing or unused. One that is away or hangs leaves gaps, but does not keep the
/// node's figures from eviction.
actor UsageMeter {
  /// The cgroups of a pod at one time.
  private struct Reading: Sendable {
    let pod: CgroupDirectory.Pod
    let time: Timestamp
    let whole: CgroupSample?
    let containers: [(record: ContainerRecord, sample: CgroupSample?)]
  }

  private static let runtimeTimeout = Duration.seconds(5)

  let snapshots: SnapshotTaker
  private let client: CRIClient
  private let environment: PodEnvironment
  private let storage = StorageMeter(timeout: .seconds(1))
  private let cgroups: PodCgroups
  private let directory: CgroupDirectory
  private let logs: LogFiles
  private let rootDirectory: String
  private let memoryBytes: Int
  private var imageDirectory: String?
  /// By container ID, as the runtime last gave them. A gap would have the wrong pod evicted.
  private var writableLayers: [String: ResourceUsage.Disk] = [:]
  private var rates = CPURates()

  init(
    client: CRIClient, environment: PodEnvironment, cgroups: PodCgroups, settings: ContainerRuntime.Settings,
    memoryBytes: Int
  ) {
    self.client = client
    self.environment = environment
    self.cgroups = cgroups
    self.memoryBytes = memoryBytes
    snapshots = SnapshotTaker(client: client)
    directory = CgroupDirectory(cgroups)
    logs = LogFiles(settings)
    rootDirectory = settings.rootDirectory
  }

  func measure(_ records: [String: PodRecord], includingDisks: Bool) async -> ResourceUsage {
    var walks: [String: [StorageMeter.Walk]] = [:]
    for (uid, record) in records where includingDisks && record.sandboxes.last?.state == .ready {
      walks[uid] = self.walks(uid, record)
    }
    let disks = includingDisks ? await storage.usage(walks) : [:]
    // The cgroups are read after a runtime that may be slow, so that eviction gets fresh figures.
    var statistics = walks.isEmpty ? [:] : await containerStatistics()
    let readings = await read(records)
    if !includingDisks, readings.contains(where: { $0.containers.contains { $0.sample == nil } }) {
      statistics = await containerStatistics()
    }
    var usage = await node(includingDisks: includingDisks)
    usage.cpu = rates.complete(usage.cpu, key: "", start: nil)
    var keys: Set = [""]
    for reading in readings {
      let (uid, record) = (reading.pod.uid, reading.pod.record)
      var pod = ResourceUsage.Pod(uid: uid, namespace: record.namespace, name: record.name)
      pod.startTime = Timestamp(unixNanoseconds: reading.pod.sandbox.createdAt)
      pod.cpu = rates.complete(reading.whole?.cpu(at: reading.time), key: uid, start: pod.startTime)
      pod.memory = reading.whole?.memory(at: reading.time)
      pod.processCount = reading.whole?.number(.threads)
      keys.insert(uid)
      for (record, sample) in reading.containers {
        var container = await container(record, includingDisks: includingDisks)
        let cpu = sample?.cpu(at: reading.time) ?? statistics[record.id]?.cpuUsage
        container.cpu = rates.complete(cpu, key: record.id, start: container.startTime)
        container.memory = sample?.memory(at: reading.time) ?? statistics[record.id]?.memoryUsage
        keys.insert(record.id)
        pod.containers.append(container)
      }
      if includingDisks { pod.exitedContainers = await exitedContainers(of: record) }
      for (path, disk) in disks[uid] ?? [:] {
        switch path.kind {
        case .emptyDir(let name): pod.volumes[name] = disk
        case .kubelet: pod.kubeletFiles = .sum([pod.kubeletFiles, disk])
        case .runtime: pod.runtimeFiles = .sum([pod.runtimeFiles, disk])
        case .deletedOnNodeDisk: pod.deletedOnNodeDisk = disk
        case .deletedOnImageDisk: pod.deletedOnImageDisk = disk
        }
      }
      usage.pods.append(pod)
    }
    rates.keep(only: keys)
    return usage
  }

  func survey(_ records: [String: PodRecord]) -> NodeSurvey {
    NodeSurvey(
      directory: directory, records: records, rootDirectory: rootDirectory, imageDirectory: imageDirectory,
      writableLayers: writableLayers)
  }

  private func read(_ records: [String: PodRecord]) async -> [Reading] {
    let readings = try? await Files.work { [directory] in
      let reader = directory.makeReader()
      func sample(_ cgroup: String?) -> CgroupSample? { cgroup.flatMap { reader.sample(of: $0, .basic) } }
      return directory.locate(records, reader).map { pod in
        Reading(
          pod: pod, time: .current, whole: sample(pod.cgroup),
          containers: pod.runningContainers.map { record in
            // gVisor gives each container an empty cgroup, and only the runtime knows what it uses.
            (record, sample(pod.members[record.id]).flatMap { $0[.cpuTime] == 0 ? nil : $0 })
          })
      }
    }
    return readings ?? []
  }

  private func walks(_ uid: String, _ record: PodRecord) -> [StorageMeter.Walk] {
    let others = runtimePaths(of: record)
    let trees = StorageMeter.walk { [environment] in environment.storagePaths(podUID: uid) + others }
    // This is a walk of its own, since it blocks on a deleted file of an NFS or FUSE mount that hangs.
    let descriptors: StorageMeter.Walk = { [cgroups, rootDirectory, imageDirectory] _ in
      let deleted = DeletedFiles(
        heldBy: cgroups.find(podUID: uid).map(cgroups.tree.processes(of:)) ?? [],
        nodeDevice: Files.device(rootDirectory), imageDevice: imageDirectory.flatMap(Files.device))
      return [
        StoragePath(.deletedOnNodeDisk, ""): deleted.onNodeDisk,
        StoragePath(.deletedOnImageDisk, ""): deleted.onImageDisk,
      ]
    }
    return [trees, descriptors]
  }

  /// containerd mounts these into containers, and leaves them out of its statistics: /etc/resolv.conf, /etc/hostname
  /// and the volumes that an image declares. CRI does not tell where they are, which is beside the snapshots.
  private func runtimePaths(of record: PodRecord) -> [StoragePath] {
    guard let imageDirectory else { return [] }
    let folders =
      record.sandboxes.map { "sandboxes/\($0.id)" }
      + record.containers.filter { $0.state == .running }.map { "containers/\($0.id)/volumes" }
    return folders.map { StoragePath(.runtime, "\(imageDirectory)/../io.containerd.grpc.v1.cri/\($0)") }
  }

  private func exitedContainers(of record: PodRecord) async -> [ResourceUsage.Container] {
    // The instances of a container share a directory of logs, which is counted once.
    var counted = Set(record.containers.filter { $0.state == .running }.map(\.instance.name))
    var containers: [ResourceUsage.Container] = []
    for exited in record.containers.reversed() where exited.state == .exited {
      var container = ResourceUsage.Container(name: exited.instance.name)
      container.writableLayer = writableLayers[exited.id]
      if counted.insert(container.name).inserted {
        container.logs = try? await Files.work { [logs] in logs.usage(besideLog: exited.logPath) }
      }
      containers.append(container)
    }
    return containers
  }

  private func containerStatistics() async -> [String: CRIContainerStats] {
    let listed = try? await withTimeout(Self.runtimeTimeout) { [client] in try await client.containerStats() }
    guard let listed else { return [:] }
    let statistics = Dictionary(listed.map { ($0.attributes.id, $0) }) { first, _ in first }
    writableLayers = statistics.filter(\.value.hasWritableLayer).mapValues(\.writableLayer).mapValues {
      ResourceUsage.Disk(bytes: Int(clamping: $0.usedBytes.value), inodes: Int(clamping: $0.inodesUsed.value))
    }
    return statistics
  }

  private func node(includingDisks: Bool) async -> ResourceUsage {
    if includingDisks, imageDirectory == nil {
      imageDirectory = try? await withTimeout(Self.runtimeTimeout) { [client] in
        try await client.imageFilesystem()?.filesystem.mountpoint
      }
    }
    let measured = try? await Files.work {
      [directory, memoryBytes, rootDirectory, imageDirectory] in
      var usage = ResourceUsage(time: .current)
      usage.startTime = MachineInfo.bootTime()
      let root = directory.makeReader().sample(of: "", .basic)
      usage.cpu = root?.cpu(at: usage.time)
      if var memory = root?.memory(at: usage.time) {
        memory.limitToMachine(bytes: memoryBytes, hugePages: MachineInfo.hugePages())
        let swap = MachineInfo.swap()
        (memory.swapBytes, memory.swapLimitBytes) = (swap?.usedBytes, swap?.totalBytes)
        usage.memory = memory
      }
      guard includingDisks else { return usage }
      usage.processes = MachineInfo.processes()
      usage.nodeFileSystem = Files.fileSystem(rootDirectory)
      usage.imageFileSystem = imageDirectory.flatMap(Files.fileSystem)
      if let device = imageDirectory.flatMap(Files.device) {
        usage.hasDedicatedImageFileSystem = device != Files.device(rootDirectory)
      }
      return usage
    }
    return measured ?? ResourceUsage(time: .current)
  }

  private func container(_ record: ContainerRecord, includingDisks: Bool) async -> ResourceUsage.Container {
    var container = ResourceUsage.Container(name: record.instance.name)
    container.startTime = record.instance.startedAt
    if includingDisks {
      container.logs = try? await Files.work { [logs] in logs.usage(besideLog: record.logPath) }
      container.writableLayer = writableLayers[record.id]
    }
    return container
  }
}

extension CRIContainerStats {
  fileprivate var cpuUsage: ResourceUsage.CPU? {
    hasCpu ? .init(time: time, usageNanoseconds: Int(clamping: cpu.usageCoreNanoSeconds.value)) : nil
  }

  fileprivate var memoryUsage: ResourceUsage.Memory? {
    guard hasMemory else { return nil }
    func number(_ value: CRIUInt64Value) -> Int { Int(clamping: value.value) }
    var usage = ResourceUsage.Memory(time: time, workingSetBytes: number(memory.workingSetBytes))
    if memory.availableBytes.value > 0 { usage.availableBytes = number(memory.availableBytes) }
    usage.usageBytes = number(memory.usageBytes)
    usage.rssBytes = number(memory.rssBytes)
    usage.pageFaults = number(memory.pageFaults)
    usage.majorPageFaults = number(memory.majorPageFaults)
    return usage
  }

  private var time: Timestamp { hasCpu ? Timestamp(unixNanoseconds: cpu.timestamp) : .current }
}
