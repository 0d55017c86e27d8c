internal import BootstrapTokens
internal import EtcdClient
internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import MachineState
internal import WireGuard

extension SettingsChange {
  /// A node tries each of a peer's addresses for 6 s, and a peer has at most six.
  private static let nodeTimeout = Duration.seconds(40)
  private static var turnedOff: CommandFailure {
    CommandFailure("another `tern settings` has turned encryption off meanwhile")
  }

  /// Turns it on only after all nodes have had a handshake with each other. `state` is on or off.
  func changeEncryption(to state: PodEncryption, _ store: EtcdClient) async throws -> ClusterSettings {
    if state == .on, try await update(store, { _ in }).podEncryption != .on {
      try await prepareEncryption(store)
    }
    let settings = try await update(store) { settings in
      guard state == .off || settings.podEncryption != .off else { throw Self.turnedOff }
      settings.podEncryption = state
    }
    StandardError.print(
      state == .on ? "Moving pod traffic into WireGuard" : "Moving pod traffic out of WireGuard")
    let progress = try await awaitNodes(toward: state)
    guard !progress.isComplete else { return settings }
    StandardError.print(
      "warning: these nodes have not followed. Until they do, they are cut off from those that have:\n"
        + progress.lines)
    return settings
  }

  private func prepareEncryption(_ store: EtcdClient) async throws {
    try await machine.withAPI { client in
      let path = RequestText.path(.configMaps, namespace: ClusterInfo.namespace, name: ClusterInfo.name)
      do throws(APIStatus) { _ = try await client.raw("GET", path) } catch {
        guard error.isNotFound else { throw error }
        throw CommandFailure(
          "the nodes learn the setting from kube-public/cluster-info, which is missing. `tern token create` restores it."
        )
      }
    }
    try await update(store) { if $0.podEncryption == .off { $0.podEncryption = .preparing } }
    StandardError.print("Trying WireGuard between all nodes")
    let progress = try await awaitNodes(toward: .preparing)
    guard !progress.isComplete, !isForced else { return }
    guard try await update(store, { _ in }).podEncryption != .off else { throw Self.turnedOff }
    try await update(store) { if $0.podEncryption == .preparing { $0.podEncryption = .off } }
    // The next attempt must not meet the reports of this one.
    _ = try await awaitNodes(toward: .off)
    throw CommandFailure(
      "pod traffic stays unencrypted, because not all nodes can follow:\n\(progress.lines)\n"
        + "With --force it is encrypted anyway, and they are cut off until they can.")
  }

  private func awaitNodes(toward state: PodEncryption) async throws -> EncryptionProgress {
    let start = ContinuousClock.now
    var hasExplained = false
    while true {
      let list = try await Retry.run("the API server", timeout: .seconds(60)) {
        try await machine.withAPI { try await $0.raw("GET", RequestText.path(.nodes, namespace: "")).json() }
      }
      let nodes = list.array(at: "items").compactMap { NodeEncryption(Node($0)) }
      let progress = EncryptionProgress(of: nodes, toward: state)
      if progress.awaited.isEmpty || .now - start > Self.nodeTimeout { return progress }
      if .now - start > .seconds(8), !exchange(&hasExplained, with: true) {
        StandardError.print("  Still waiting for \(progress.awaited.prefix(5).joined(separator: ", "))")
      }
      try await Task.sleep(for: .milliseconds(500))
    }
  }
}
