internal import FoundationEssentials
internal import Host
internal import MachineState

/// Remembers the recoveries that were made on a copy of a master, and so must stop nobody.
///
/// Such a copy can be told from a survivor that has moved only while its original serves. Without this record, it would
/// stop the cluster at the original's next reboot. Each is an empty file, named by its `ClusterSettings.recovery`.
enum Rehearsals {
  private static let interval = Duration.seconds(30)

  private static func directory(_ layout: MachineLayout) -> String { layout.nodeDirectory + "/rehearsals" }

  static func read(_ layout: MachineLayout) -> Set<Int> {
    Set(
      ((try? FileManager.default.contentsOfDirectory(atPath: directory(layout))) ?? []).compactMap { Int($0) }
    )
  }

  static func watch(_ machine: Machine) async {
    while machine.isMaster, (try? await Task.sleep(for: interval)) != nil { try? await record(on: machine) }
  }

  private static func record(on machine: Machine) async throws {
    let layout = machine.layout
    let settings = try ServiceUser.find().accessingFiles { try ClusterSettings.load(layout) }
    guard settings.masters.count > 1 else { return }
    let strangers = try await MasterSearch(machine: machine, hints: []).strangers(
      besides: settings.masters.map(\.address))
    let known = read(layout)
    let claims = strangers.compactMap { $0.content?.settings }
      .filter { $0.predecessors.contains(settings.recovery) && !known.contains($0.recovery) }
    guard !claims.isEmpty else { return }
    let survey = try await MasterSurvey.take(machine, settings: settings)
    for claim in claims where survey.isRehearsal(claim) {
      try DurableFile.createDirectory(directory(layout))
      try SmallFile.replace("\(directory(layout))/\(claim.recovery)", with: [])
    }
  }
}
