internal import BootstrapTokens
internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import MachineState
internal import NodeSupervisor
internal import Timing
internal import WireGuard

enum EncryptionObserver {
  private static let maxPeers = 32
  private static let timeout = Duration.seconds(5)

  /// A master knows the setting itself. A node has only what the masters publish.
  static func observe(_ machine: Machine, settings: ClusterSettings?, apiFailure: String?) async
    -> EncryptionFacts
  {
    var facts = EncryptionFacts(ownName: machine.configuration.name, setting: settings?.podEncryption ?? .off)
    guard apiFailure == nil else {
      if facts.setting != .off || WireGuardTools.hasDevice { facts.failure = "the nodes cannot be listed" }
      return facts
    }
    if settings == nil {
      let path = RequestText.path(.configMaps, namespace: ClusterInfo.namespace, name: ClusterInfo.name)
      let published = (try? await get(path, machine)).flatMap(PodEncryption.init(clusterInfo:))
      facts.setting = published ?? (WireGuardTools.hasDevice ? .on : .off)
    }
    do {
      facts.nodes = try await get("/api/v1/nodes", machine).array(at: "items").compactMap {
        NodeEncryption(Node($0))
      }
    } catch {
      if facts.setting != .off { facts.failure = error.explanation.escapingControlCharacters }
    }
    return facts
  }

  static func probe(_ facts: EncryptionFacts) async -> EncryptionFacts {
    var facts = facts
    // A node's end of the tunnel has the first address of its range.
    let peers = facts.expectedPeers.flatMap { node in
      node.podRanges.map { Peer(name: node.name, host: $0.network.text, ports: []) }
    }
    facts.peers = await PeerObserver.observe(Array(peers.prefix(maxPeers)))
    return facts
  }

  /// The setting of the cluster that a machine is about to join.
  static func published(by servers: [ServerAddress]) async -> PodEncryption {
    let info = try? await withTimeout(timeout, throwing: CommandFailure()) {
      await ClusterDiscovery.unverifiedInfo(servers: servers)
    }
    return info.flatMap(PodEncryption.init(clusterInfo:)) ?? .off
  }

  static func preflight(_ machine: MachineConfiguration, setting: PodEncryption) async -> [Finding] {
    guard setting == .on, machine.kind != .arbiter, let lack = await WireGuardTools.lack() else { return [] }
    return [EncryptionFacts.refusal(lack: lack)]
  }

  private static func get(_ path: String, _ machine: Machine) async throws -> JSONValue {
    try await withTimeout(timeout, throwing: CommandFailure("no response within \(timeout.rounded)")) {
      try await machine.withAPI { try await $0.raw("GET", path).json() }
    }
  }
}
