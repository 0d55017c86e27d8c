internal import EtcdAPI
package import EtcdClient
internal import FoundationEssentials
package import KubeObject

/// The record of the cluster's newest backup, in the store.
package struct LastBackup: Sendable, Equatable {
  static let key = "/tern/cluster/last-backup"

  package var time: Timestamp
  /// The master on which it was made.
  package var master: String
  package var file: String

  /// Returns nil if the cluster has never been backed up.
  package static func read(from client: EtcdClient) async throws -> LastBackup? {
    guard let stored = try await client.get(Data(key.utf8)),
      let json = try? JSONValue.parse(Array(stored.value)),
      let time = Timestamp(rfc3339: json.string(at: "time"))
    else { return nil }
    return LastBackup(time: time, master: json.string(at: "master"), file: json.string(at: "file"))
  }

  var encoded: [UInt8] {
    (["time": .string(time.text), "master": .string(master), "file": .string(file)] as JSONValue).encoded()
  }

  func write(to client: EtcdClient) async throws {
    _ = try await client.put(Data(Self.key.utf8), Data(encoded))
  }
}
