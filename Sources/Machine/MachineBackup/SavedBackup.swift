internal import Host
internal import KubeObject
internal import MachineState

/// The record of a master's last `tern backup save`. Unlike `LastBackup` it is a file, so it outlasts the store's data.
struct SavedBackup: Equatable, Sendable {
  /// An absolute path.
  var file: String
  var revision: Int64
  var isEncrypted: Bool
  /// That of the cluster's settings, which tells the history.
  var recovery: Int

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
      recovery: recovery)
  }

  func write(to layout: MachineLayout) throws {
    let json: JSONValue = [
      "file": .string(file), "revision": .number(JSONNumber(Int(revision))), "encrypted": .bool(isEncrypted),
      "recovery": .number(JSONNumber(recovery)),
    ]
    try SmallFile.replace(Self.path(layout), with: json.pretty(), mode: 0o600)
  }
}
