internal import BootstrapTokens
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import Logging
internal import MachineState
internal import WireGuard

extension Machine {
  /// Tells the nodes, through cluster-info, whether to encrypt. Returns whether it has changed that ConfigMap.
  ///
  /// This master may see another's write before it sees the new settings, and must not turn encryption off again. So it
  /// reads the settings after `info`, and writes only if that is still the present version.
  func publishEncryption(expecting settings: ClusterSettings, in info: JSONValue, _ client: KubeClient)
    async throws -> Bool
  {
    let published = PodEncryption(clusterInfo: info)
    guard published != settings.podEncryption,
      let current = try await withStore(on: [asMaster], { try await SettingsStore($0).read() })?
        .podEncryption,
      published != current
    else { return false }
    let path = RequestText.path(.configMaps, namespace: ClusterInfo.namespace, name: ClusterInfo.name)
    _ = try await client.raw("PUT", path, body: current.published(in: info).encoded())
    if let published {
      logger.notice(
        "changed the pod encryption in cluster-info from \(published.rawValue) to \(current.rawValue)")
    }
    return true
  }
}
