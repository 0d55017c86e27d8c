internal import Host
internal import KubeObject
package import MachineState

/// What an unfinished `tern recover` has done. It is written before the member's data is touched, and removed last.
///
/// Invariant: the service does not start while `isRestored` is false. So `backup` has every write of this master, and
/// the restore can be repeated.
package struct RecoveryRecord: Equatable, Sendable {
  /// The path of the file from which the store is restored.
  package var backup: String
  /// As they were before the recovery.
  package var settings: ClusterSettings
  package var isRestored = false
  /// The path for the backup of the data from before the recovery, which is `backup` unless the cluster goes back.
  /// The file is missing if that data was lost. Release 0.4.0 does not record it.
  package var present: String?

  package init(backup: String, settings: ClusterSettings) {
    self.backup = backup
    self.settings = settings
  }

  /// An interrupted restore may have removed the member's data, so that only its backup still has the present.
  package mutating func takeOver(from interrupted: RecoveryRecord) {
    if !interrupted.isRestored { present = interrupted.present ?? present }
  }

  private static func file(_ layout: MachineLayout) -> String { layout.nodeDirectory + "/recovery.json" }

  /// Once other masters have joined, a recovery counts as finished, and the next is a new one.
  package static func unfinished(_ layout: MachineLayout, settings: ClusterSettings?) throws
    -> RecoveryRecord?
  {
    try read(layout).flatMap { $0.isRestored && (settings?.masters.count ?? 1) > 1 ? nil : $0 }
  }

  static func read(_ layout: MachineLayout) throws -> RecoveryRecord? {
    guard let bytes = try SmallFile.readIfPresent(file(layout)) else { return nil }
    guard let record = parse(bytes) else {
      throw CommandFailure(
        "\(file(layout)) is corrupt or from a later release. Keep the recovery-TIME.backup of \(layout.stateDirectory) "
          + "for which `tern backup verify` shows the highest revision, run `tern reset --force`, and restore that file "
          + "with `tern backup restore`.",
        status: .configuration)
    }
    return record
  }

  static func parse(_ bytes: [UInt8]) -> RecoveryRecord? {
    guard let json = try? JSONValue.parse(bytes), json["version"] == 1, let backup = json["backup"]?.string,
      let settings = try? ClusterSettings.parse(json.value(at: "settings").encoded())
    else { return nil }
    var record = RecoveryRecord(backup: backup, settings: settings)
    record.isRestored = json["restored"]?.bool == true
    record.present = json["present"]?.string
    return record
  }

  package func write(to layout: MachineLayout) throws {
    var json: JSONValue = [
      "version": 1, "backup": .string(backup), "restored": .bool(isRestored),
      "settings": try JSONValue.parse(settings.encoded()),
    ]
    if let present { json["present"] = .string(present) }
    try SmallFile.replace(Self.file(layout), with: json.pretty(), mode: 0o600)
  }

  package static func remove(_ layout: MachineLayout) throws {
    try DurableFile.remove(file(layout))
    try DurableFile.syncDirectory(of: file(layout))
  }
}
