internal import Glibc
internal import Host
internal import KubeClient
internal import KubeObject
internal import MachineState

enum VolumeObserver {
  /// Only a master may list volumes. After an `apiFailure`, which has its own finding, the API is not asked again.
  static func examine(_ machine: Machine, apiFailure: String?) async -> [Finding] {
    guard machine.isMaster, apiFailure == nil else { return [] }
    do {
      return try await machine.kubeconfig().withClient(timeout: ClusterObserver.slowTimeout) {
        try await observe(on: machine.configuration.name, $0).findings
      }
    } catch {
      return [.unchecked("volumes", cause: error.explanation.escapingControlCharacters)]
    }
  }

  private static func observe(on name: String, _ client: KubeClient) async throws -> VolumeFacts {
    func list(_ path: String) async throws -> [JSONValue] {
      try await client.raw("GET", "/api/v1/" + path).json().array(at: "items")
    }
    var facts = VolumeFacts(now: .now())
    facts.volumes = try await list("persistentvolumes").compactMap(VolumeFacts.LocalVolume.init)
    guard !facts.volumes.isEmpty else { return facts }
    for node in try await list("nodes") {
      facts.nodes[node.labels[VolumeFacts.hostnameLabel]?.string ?? node.name] = node.name
    }
    facts.events = try await list("events?fieldSelector=reason%3DFailedMount").filter {
      $0.string(at: "source", "host") != name
    }
    let own = facts.volumes.filter { facts.nodes[$0.hostname] == name }
    let missing = await Blocking.run(within: .seconds(5)) {
      own.filter { access($0.path, F_OK) != 0 && errno == ENOENT }.map(\.claim)
    }
    guard let missing else { throw CommandFailure("the disk of a local volume does not respond") }
    facts.missingHere = Set(missing)
    return facts
  }
}
