internal import CRI
internal import KubeObject
internal import Kubelet
internal import PodEnvironment

/// Measures the node and its pods from their cgroups, and containers through the runtime. A runtime that is away or
/// hangs leaves gaps, but does not keep the node's figures from eviction.
actor UsageMeter {
  private static let runtimeTimeout = Duration.seconds(5)

  private let client: CRIClient
  private let environment: PodEnvironment
  private let storage = StorageMeter(timeout: .seconds(1))
  private let cgroups: PodCgroups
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
    logs = LogFiles(settings)
    rootDirectory = settings.rootDirectory
  }

  func measure(_ records: [String: PodRecord], includingDisks: Bool) async -> ResourceUsage {
    let pods = records.filter { $0.value.sandboxes.last?.state == .ready }.sorted { $0.key < $1.key }
    var walks: [String: [StorageMeter.Walk]] = [:]
    for (uid, record) in pods where includingDisks { walks[uid] = self.walks(uid, record) }
    let disks = includingDisks ? await storage.usage(walks) : [:]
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
      if let device = imageDirectory.flatMap(Files.device) {
        usage.hasDedicatedImageFileSystem = device != Files.device(rootDirectory)
      }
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
      container.writableLayer = writableLayers[record.id]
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
    return container
  }
}
