internal import EtcdAPI
package import EtcdClient
internal import FoundationEssentials
internal import Host

/// The `ClusterSettings` in the store.
package struct SettingsStore: Sendable {
  package static let key = SettingsKey.name

  private let client: EtcdClient

  package init(_ client: EtcdClient) { self.client = client }

  /// Returns nil if the store has none. The read is linearizable.
  package func read() async throws -> ClusterSettings? {
    try await client.get(Data(Self.key.utf8)).map { try ClusterSettings.parse(Array($0.value)) }
  }

  /// Stores and returns what `change` makes of the present settings. `change` runs again if another master has
  /// written meanwhile, or if a response was lost, so it must leave its own result unchanged.
  @discardableResult
  package func update(_ change: (ClusterSettings?) throws -> ClusterSettings) async throws -> ClusterSettings
  {
    for _ in 0..<10 {
      let stored = try await client.get(Data(Self.key.utf8))
      let present = try stored.map { try ClusterSettings.parse(Array($0.value)) }
      let wanted = try change(present)
      guard wanted != present else { return wanted }
      let isWritten = try? await client.put(
        Data(Self.key.utf8), Data(wanted.encoded()), ifUnchangedSince: stored?.modRevision ?? 0)
      if isWritten == true { return wanted }
    }
    throw CommandFailure("cannot write the cluster's settings to the store. Check it with `tern status`.")
  }
}
