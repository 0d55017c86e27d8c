internal import ContainerStatistics
internal import KubeObject
internal import Kubelet

/// The response of `/stats/summary`, a `Summary` of `stats.kubelet/v1alpha1`. What was not measured is left out.
struct StatsSummary {
  let usage: ResourceUsage
  let nodeName: String
  /// Both are by pod UID. The node's network is under the empty string.
  var networks: [String: [InterfaceCounters]] = [:]
  var volumes: [String: [VolumeUsage]] = [:]

  var json: JSONValue {
    var node = Self.common(startTime: usage.startTime, usage.cpu, usage.memory)
    node["nodeName"] = .string(nodeName)
    node["network"] = network(of: "")
    node["fs"] = usage.nodeFileSystem.map { json($0) }
    node["runtime"] = usage.imageFileSystem.map { ["imageFs": json($0), "containerFs": json($0)] }
    node["rlimit"] = usage.processes.map {
      ["time": .string(usage.time.text), "maxpid": Self.number($0.limit), "curproc": Self.number($0.count)]
    }
    return ["node": node, "pods": .array(usage.pods.map { json($0) })]
  }

  private func json(_ pod: ResourceUsage.Pod) -> JSONValue {
    var stats = Self.common(startTime: pod.startTime, pod.cpu, pod.memory)
    stats["podRef"] = [
      "name": .string(pod.name), "namespace": .string(pod.namespace), "uid": .string(pod.uid),
    ]
    stats["containers"] = .array(pod.containers.map { json($0) })
    stats["process_stats"] = pod.processCount.map { ["process_count": Self.number($0)] }
    stats["network"] = network(of: pod.uid)
    let emptyDirs = pod.volumes.sorted { $0.key < $1.key }.map { name, disk in
      var volume = json(disk, on: usage.nodeFileSystem)
      volume["name"] = .string(name)
      return volume
    }
    let others = volumes[pod.uid, default: []].filter { pod.volumes[$0.name] == nil }.map { json($0) }
    if !emptyDirs.isEmpty || !others.isEmpty { stats["volume"] = .array(emptyDirs + others) }
    stats["ephemeral-storage"] = pod.ephemeralStorage.map { json($0, on: usage.nodeFileSystem) }
    return stats
  }

  private func json(_ container: ResourceUsage.Container) -> JSONValue {
    var stats = Self.common(startTime: container.startTime, container.cpu, container.memory)
    stats["name"] = .string(container.name)
    stats["rootfs"] = container.writableLayer.map { json($0, on: usage.imageFileSystem) }
    stats["logs"] = container.logs.map { json($0, on: usage.nodeFileSystem) }
    return stats
  }

  private func json(_ volume: VolumeUsage) -> JSONValue {
    var stats = Self.sample(
      at: volume.time,
      [
        "availableBytes": volume.availableBytes, "capacityBytes": volume.capacityBytes,
        "usedBytes": volume.usedBytes, "inodesFree": volume.inodesFree, "inodes": volume.inodes,
        "inodesUsed": volume.inodesUsed,
      ])
    stats["name"] = .string(volume.name)
    stats["pvcRef"] = volume.claim.map { ["name": .string($0), "namespace": .string(volume.namespace)] }
    return stats
  }

  /// The counters of `eth0` also stand at the top, as upstream's default interface.
  private func network(of uid: String) -> JSONValue? {
    guard let interfaces = networks[uid], !interfaces.isEmpty else { return nil }
    func json(_ interface: InterfaceCounters) -> JSONValue {
      func number(_ value: UInt64) -> JSONValue { Self.number(Int(clamping: value)) }
      return [
        "name": .string(interface.name), "rxBytes": number(interface.received.bytes),
        "rxErrors": number(interface.received.errors), "txBytes": number(interface.sent.bytes),
        "txErrors": number(interface.sent.errors),
      ]
    }
    var stats = interfaces.first { $0.name == "eth0" }.map(json) ?? ["name": ""]
    stats["time"] = .string(usage.time.text)
    stats["interfaces"] = .array(interfaces.map(json))
    return stats
  }

  private func json(_ system: ResourceUsage.FileSystem) -> JSONValue {
    json(ResourceUsage.Disk(bytes: system.usedBytes, inodes: system.inodes - system.inodesFree), on: system)
  }

  private func json(_ disk: ResourceUsage.Disk, on system: ResourceUsage.FileSystem?) -> JSONValue {
    Self.sample(
      at: usage.time,
      [
        "availableBytes": system?.availableBytes, "capacityBytes": system?.capacityBytes,
        "usedBytes": disk.bytes,
        "inodesFree": system?.inodesFree, "inodes": system?.inodes, "inodesUsed": disk.inodes,
      ])
  }

  /// Returns the fields that the node, pods and containers all have.
  private static func common(
    startTime: Timestamp?, _ cpu: ResourceUsage.CPU?, _ memory: ResourceUsage.Memory?
  ) -> JSONValue {
    var stats = JSONValue.object(JSONObject())
    stats["startTime"] = startTime.map { .string($0.text) }
    stats["cpu"] = cpu.map {
      sample(at: $0.time, ["usageNanoCores": $0.nanocores, "usageCoreNanoSeconds": $0.usageNanoseconds])
    }
    if let memory, let bytes = memory.swapBytes {
      // A limit can be lowered below the usage, and clients read an unsigned number.
      let available = memory.swapLimitBytes.map { max(0, $0 - bytes) }
      stats["swap"] = sample(at: memory.time, ["swapAvailableBytes": available, "swapUsageBytes": bytes])
    }
    stats["memory"] = memory.map {
      sample(
        at: $0.time,
        [
          "availableBytes": $0.availableBytes, "usageBytes": $0.usageBytes,
          "workingSetBytes": $0.workingSetBytes,
          "rssBytes": $0.rssBytes, "pageFaults": $0.pageFaults, "majorPageFaults": $0.majorPageFaults,
        ])
    }
    return stats
  }

  private static func sample(at time: Timestamp, _ values: KeyValuePairs<String, Int?>) -> JSONValue {
    var sample: JSONValue = ["time": .string(time.text)]
    for (name, value) in values { sample[name] = value.map(number) }
    return sample
  }

  /// Clients decode these fields as unsigned.
  private static func number(_ value: Int) -> JSONValue { .number(JSONNumber(max(0, value))) }
}
