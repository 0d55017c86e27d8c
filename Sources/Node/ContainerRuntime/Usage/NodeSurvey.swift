internal import CRI
internal import ContainerStatistics
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import Kubelet

/// One pass over all cgroups and networks of the node, for `/metrics/cadvisor`. Its methods block.
struct NodeSurvey: Sendable {
  /// A pod that may administer its network can create any number of interfaces.
  private static let maxInterfaces = (node: 1024, pod: 32)

  let directory: CgroupDirectory
  let records: [String: PodRecord]
  var sandboxImage = ""
  /// The kubelet's root directory, and the runtime's directory of images if it is known.
  var rootDirectory = "/"
  var imageDirectory: String?
  /// By container ID.
  var writableLayers: [String: ResourceUsage.Disk] = [:]

  /// By pod UID, with the node's own under the empty string.
  func networks() -> [String: [InterfaceCounters]] {
    let reader = directory.makeReader()
    var networks = ["": reader.interfaces(of: nil, limit: Self.maxInterfaces.node)]
    for pod in directory.locate(records, reader) {
      networks[pod.uid] = interfaces(of: pod.process(reader), reader)
    }
    return networks
  }

  /// `known` has the labels of the last snapshot by cgroup, and is left with those of this one.
  func snapshot(labels known: inout [String: CgroupLabels]) -> NodeSnapshot {
    let (reader, earlier) = (directory.makeReader(), exchange(&known, with: [:]))
    func read(_ path: String, start: Int64?, _ labels: () -> CgroupLabels) -> NodeSnapshot.Cgroup? {
      guard let sample = reader.sample(of: path, .all) else { return nil }
      let cgroup = NodeSnapshot.Cgroup(labels: earlier[path] ?? labels(), sample: sample, startTime: start)
      known[path] = cgroup.labels
      return cgroup
    }
    var snapshot = NodeSnapshot(time: Timestamp.current.seconds)
    (snapshot.machine, snapshot.deviceNames) = (Self.machine(), reader.deviceNames())
    let (nodeDisk, imageDisk) = (Self.fileSystem(rootDirectory), imageDirectory.flatMap(Self.fileSystem))
    if var root = read("", start: MachineInfo.bootTime()?.seconds, { CgroupLabels(cgroup: "") }) {
      root.interfaces = reader.interfaces(of: nil, limit: Self.maxInterfaces.node)
      root.fileSystems = [nodeDisk, imageDisk?.device == nodeDisk?.device ? nil : imageDisk].compactMap { $0 }
      snapshot.cgroups.append(root)
    }
    snapshot.cgroups += classes.compactMap { path in read(path, start: nil) { CgroupLabels(cgroup: path) } }
    for pod in directory.locate(records, reader) {
      let names = CgroupLabels.Pod(namespace: pod.record.namespace, name: pod.record.name, uid: pod.uid)
      let start = pod.sandbox.createdAt / 1_000_000_000
      guard let path = pod.cgroup,
        var whole = read(path, start: start, { CgroupLabels(cgroup: path, pod: names) })
      else { continue }
      var sandbox = pod.members[pod.sandbox.id].flatMap { path in
        read(path, start: start) {
          CgroupLabels(
            cgroup: path, pod: names, container: nil, id: pod.sandbox.id,
            attempt: Int(pod.sandbox.metadata.attempt), image: sandboxImage)
        }
      }
      let interfaces = interfaces(of: sandbox?.sample[.firstProcess] ?? pod.process(reader), reader)
      // Queries sum the network's series by pod, so only one of its cgroups may have them.
      if sandbox == nil { whole.interfaces = interfaces } else { sandbox?.interfaces = interfaces }
      snapshot.cgroups += [whole, sandbox].compactMap { $0 }
      for record in pod.runningContainers {
        guard let path = pod.members[record.id] else { continue }
        let instance = record.instance
        let container = read(path, start: instance.startedAt?.seconds) {
          CgroupLabels(
            cgroup: path, pod: names, container: instance.name, id: record.id, attempt: instance.attempt,
            image: ImageReference(instance.image)?.text ?? instance.image)
        }
        guard var container else { continue }
        if var disk = imageDisk, let layer = writableLayers[record.id] {
          disk.usedBytes = layer.bytes
          container.fileSystems = [disk]
        }
        snapshot.cgroups.append(container)
      }
    }
    return snapshot
  }

  /// The cgroup of all pods, and those of the QoS classes. Pods of both drivers can run at one time.
  private var classes: [String] {
    CgroupDriver.allCases.flatMap { driver in
      [QualityOfService.guaranteed, .burstable, .bestEffort].map {
        driver.path(root: directory.cgroups.root, $0)
      }
    }
  }

  private func interfaces(of process: UInt64?, _ reader: CgroupReader) -> [InterfaceCounters] {
    process.map { reader.interfaces(of: $0, limit: Self.maxInterfaces.pod) } ?? []
  }

  /// CPUs, memory and swap space can be added while the machine runs.
  private static func machine() -> NodeSnapshot.Machine? {
    guard let memory = MachineInfo.memory() else { return nil }
    var machine = NodeSnapshot.Machine()
    (machine.machineID, machine.systemUUID, machine.bootID) = MachineInfo.identifiers
    machine.cores = MachineInfo.cores()
    (machine.memoryBytes, machine.swapBytes) = memory
    return machine
  }

  private static func fileSystem(_ path: String) -> NodeSnapshot.FileSystem? {
    guard let device = Files.device(path), let system = Files.fileSystem(path) else { return nil }
    return NodeSnapshot.FileSystem(
      device: DeviceNumber(packed: UInt64(device)), usedBytes: system.usedBytes,
      capacityBytes: system.capacityBytes, inodes: system.inodes, inodesFree: system.inodesFree)
  }
}
