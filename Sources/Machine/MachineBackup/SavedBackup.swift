internal import Host
internal import KubeObject
internal import MachineState

/// The record of a master's last `tern backup save`. Unlike `LastBackup` it is a file, so it outlasts the store's data.
struct SavedBackup: Equatable, Sendable {
  /// An absolute path.
  var file: String
  var revision: Int64
  var isEncrypted: Bool
  /// That of the cluster's settings, which `tern recover` raises.
  var recovery: Int
  /// That of the `SnapshotHistory`, which `tern snapshot restore` changes too. Nil if there was none.
  var clusterID: UInt64?

  /// Whether it is of the present history, as far as that is known.
  func belongs(toCluster clusterID: UInt64?) -> Bool { clusterID == nil || self.clusterID == clusterID }

  private static func path(_ layout: MachineLayout) -> String { layout.nodeDirectory + "/saved-backup.json" }

  static func read(_ layout: MachineLayout) -> SavedBackup? {
    (try? SmallFile.read(path(layout))).flatMap(parse)
  }

  static func parse(_ bytes: [UInt8]) -> SavedBackup? {
    guard let json = try? JSONValue.parse(bytes), let file = json["file"]?.string,
      let revision = json["revision"]?.int64, revision > 0, let recovery = json["recovery"]?.int
    else { return nil }
    return SavedBackup(
      file: file, revision: revision, isEncrypted: json["encrypted"]?.bool == true,
      recovery: recovery, clusterID: UInt64(json.string(at: "clusterID"), radix: 16))
  }

  func write(to layout: MachineLayout) throws {
    var json: JSONValue = [
      "file": .string(file), "revision": .number(JSONNumber(Int(revision))), "encrypted": .bool(isEncrypted),
      "recovery": .number(JSONNumber(recovery)),
    ]
    json["clusterID"] = clusterID.map { .string(String($0, radix: 16)) }
    try SmallFile.replace(Self.path(layout), with: json.pretty(), mode: 0o600)
  }
}
