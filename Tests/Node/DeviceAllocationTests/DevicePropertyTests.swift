import Bytes
import DeviceAllocation
import Testing

/// Pods come and go while plugins change, fail and answer late, and the kubelet and the machine restart.
@Suite struct DevicePropertyTests {
  private struct World {
    static let resources = [DeviceNode.gpu, "example.com/nic"]
    static let ids = ["a", "b", "c", "d", "e", "f"]

    var random: SplitMix64
    var node = DeviceNode()
    var pods: [String: [DeviceRequest]] = [:]
    /// The devices with which each running pod's containers were created, in the order of its requests.
    var running: [String: [[String]]] = [:]
    var ending: Set<String> = []
    var starts = 0

    init(seed: UInt64) {
      random = SplitMix64(seed: seed)
      for resource in Self.resources { node.list(Self.ids, of: resource) }
      node.holds = { _ in true }
    }

    mutating func pick<Value>(_ values: [Value]) -> Value? { values.randomElement(using: &random) }

    mutating func step(_ number: Int) {
      let resource = pick(Self.resources) ?? ""
      switch Int.random(in: 0..<100, using: &random) {
      case ..<12: addPod("pod-\(number)")
      case ..<20:
        guard let uid = pick(pods.keys.sorted()) else { return }
        ending.insert(uid)
        node.stop(uid)
      case ..<32: if let uid = pick(ending.sorted()) { remove(uid) }
      case ..<40:
        let broken = Self.ids.filter { _ in Int.random(in: 0..<8, using: &random) == 0 }
        node.list(
          Self.ids.filter { !broken.contains($0) }, unhealthy: broken, of: resource,
          hasPreferences: Bool.random(using: &random))
      case ..<42: node.handle(.disconnected(resource: resource))
      case ..<44: node.advance(by: .seconds(200))
      case ..<46: restart(reboots: Bool.random(using: &random))
      default:
        guard let index = pick(Array(node.held.indices)) else { return }
        let error = Int.random(in: 0..<15, using: &random) == 0 ? "injected" : nil
        (node.pluginError, node.diskError) = (error, error)
        node.preferred = Self.ids.shuffled(using: &random)
        node.perform(node.held.remove(at: index))
      }
    }

    mutating func addPod(_ uid: String) {
      let requests = (0..<Int.random(in: 1...3, using: &random)).map { index in
        DeviceRequest(
          container: "c\(index)", resource: pick(Self.resources) ?? "",
          count: Int.random(in: 1...2, using: &random),
          isInitializer: Bool.random(using: &random))
      }
      pods[uid] = requests
      node.add(uid, requests)
    }

    mutating func remove(_ uid: String) {
      (pods[uid], running[uid]) = (nil, nil)
      ending.remove(uid)
      node.release(uid)
    }

    mutating func restart(reboots: Bool) {
      if reboots { running = [:] }
      node.restart()
      for uid in pods.keys.sorted().shuffled(using: &random) {
        if ending.contains(uid) {
          node.stop(uid)
        } else {
          node.add(uid, pods[uid] ?? [], isRunning: running[uid] != nil)
        }
      }
      for uid in node.manager.recordedPodUIDs { node.release(uid) }
    }

    mutating func startPods() throws {
      for uid in exchange(&node.failures, with: [:]).keys.sorted() {
        try #require(running[uid] == nil, "a running pod was disturbed")
        ending.insert(uid)
      }
      for (uid, requests) in pods where !ending.contains(uid) {
        let ids = requests.compactMap { node.ids(uid, $0.container) }
        if let known = running[uid] {
          try #require(ids == known, "the devices of a running pod have changed")
        } else if node.manager.mayStart(podUID: uid) {
          try #require(ids.map(\.count) == requests.map(\.count))
          running[uid] = ids
          starts += 1
        }
      }
    }

    /// An init container uses its devices beside the earlier sidecars of its pod, and beside all other pods.
    func checkExclusion() throws {
      var owners: [[String]: String] = [:]
      for (uid, lists) in running {
        var kept: Set<[String]> = []
        for (request, ids) in zip(pods[uid] ?? [], lists) {
          for device in ids.map({ [request.resource, $0] }) {
            try #require(owners.updateValue(uid, forKey: device) ?? uid == uid, "two pods have \(device)")
            try #require(!kept.contains(device), "two containers have \(device)")
            if !request.isInitializer { kept.insert(device) }
          }
        }
      }
    }

    mutating func heal() throws {
      (node.pluginError, node.diskError) = (nil, nil)
      for resource in Self.resources { node.list(Self.ids, of: resource) }
      repeat {
        for uid in ending.sorted() { remove(uid) }
        if !node.held.isEmpty { node.perform(node.held.removeFirst()) }
        try startPods()
      } while !node.held.isEmpty || !ending.isEmpty
    }
  }

  @Test func `no device is used twice, no running pod is disturbed, and no pod waits for ever`() throws {
    var starts = 0
    for seed in UInt64(1)...50 {
      var world = World(seed: seed)
      do {
        for number in 0..<300 {
          world.step(number)
          try world.startPods()
          try world.checkExclusion()
        }
        try world.heal()
        try world.checkExclusion()
        try #require(Set(world.running.keys) == Set(world.pods.keys))
      } catch {
        Issue.record("with the seed \(seed)")
        throw error
      }
      starts += world.starts
    }
    #expect(starts > 250)
  }
}
