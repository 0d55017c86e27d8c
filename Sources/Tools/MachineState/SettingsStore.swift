internal import EtcdAPI
package import EtcdClient
internal import FoundationEssentials
internal import Host
internal import SwiftProtobuf

/// The `ClusterSettings` in the store.
package struct SettingsStore: Sendable {
  package static let key = "/tern/cluster/settings"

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
      var request = Etcdserverpb_TxnRequest()
      request.compare = [
        .with {
          $0.key = Data(Self.key.utf8)
          $0.target = .mod
          $0.modRevision = stored?.modRevision ?? 0
        }
      ]
      request.success = [
        .with {
          $0.requestPut.key = Data(Self.key.utf8)
          $0.requestPut.value = Data(wanted.encoded())
        }
      ]
      if (try? await client.txn(request))?.succeeded == true { return wanted }
    }
    throw CommandFailure("cannot write the cluster's settings to the store. Check it with `tern status`.")
  }
}
