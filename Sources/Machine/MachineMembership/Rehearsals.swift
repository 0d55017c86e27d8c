internal import Host
internal import MachineState

/// Remembers the recoveries that were made on a copy of a master, and so must stop nobody.
///
/// Such a copy can be told from a survivor that has moved only while its original serves. Without this record, it would
/// stop the cluster at the original's next reboot. Each is an empty file, named by its `ClusterSettings.recovery`.
enum Rehearsals {
  private static func directory(_ layout: MachineLayout) -> String { layout.nodeDirectory + "/rehearsals" }

  static func read(_ layout: MachineLayout) -> Set<Int> {
    Set(MachineLayout.entries(of: directory(layout)).compactMap { Int($0) })
  }

  static func record(_ recoveries: Set<Int>, _ layout: MachineLayout) throws {
    guard !recoveries.isEmpty else { return }
    for recovery in recoveries.subtracting(read(layout)) {
      try DurableFile.createDirectory(directory(layout))
      try SmallFile.replace("\(directory(layout))/\(recovery)", with: [])
    }
  }
}
