internal import FoundationEssentials
internal import Glibc
internal import Host
internal import KubeClient
internal import KubeObject
internal import Logging
package import MachineState

/// Carries the changes of one master's folder into the cluster's records. Without files it sends no request.
package struct AddonPublisher: Sendable {
  /// The content of `MachineLayout.addonStateFile`. If it is lost, nothing is pruned that should not be.
  package struct State: Sendable, Equatable, Codable {
    var known: Set<String> = []
    /// Of the folder that had them.
    var inode: UInt?
    /// The mount points that they were under.
    var mounts: Set<String>?
    /// Each with its file and line.
    package var problems: [String] = []

    package static func load(_ layout: MachineLayout) -> State {
      (try? JSONDecoder().decode(State.self, from: Data(SmallFile.read(layout.addonStateFile)))) ?? State()
    }
  }

  private static let scanInterval = Duration.seconds(2)
  private static let quietScans = 5
  /// The records can change without the folder, as by a restore.
  private static let scansPerRepeat = 30

  private let machine: Machine
  private var state: State
  private var folder: AddonFolder?
  private var unchangedScans = 0
  private var files: [String: Result<Manifest, AddonProblem>]?
  private var isDue = false

  package init(_ machine: Machine) { (self.machine, state) = (machine, State.load(machine.layout)) }

  /// Waits, and looks at the folder once.
  package mutating func step() async throws {
    try await Task.sleep(for: Self.scanInterval)
    let directory = machine.layout.addonDirectory
    // Most masters have no folder. One that exists may be on a slow file system, and needs a thread.
    guard folder != nil || access(directory, F_OK) == 0 else { return try save(State()) }
    let found = try await BlockingThread.run { AddonFolder(directory) }
    guard found == folder else {
      (folder, unchangedScans, files) = (found, 0, nil)
      return
    }
    // An empty folder in the place of another is a disk that is not mounted, and counts as missing.
    guard let found, !found.stamps.isEmpty || found.inode == state.inode else { return try save(State()) }
    if files == nil {
      files = try await BlockingThread.run {
        let files = Dictionary(uniqueKeysWithValues: found.stamps.keys.map { ($0, found.read($0)) })
        return AddonFolder(directory) == found ? files : nil
      }
    }
    guard let files else { return }
    unchangedScans += 1
    isDue = isDue || unchangedScans == 1 || unchangedScans % Self.scansPerRepeat == Self.quietScans
    guard isDue, !files.isEmpty || state != State() else { return }
    try await publish()
    isDue = false
  }

  private mutating func publish() async throws {
    let machine = machine
    let mounts = (state.mounts ?? []).union(folder?.mounts ?? [])
    let view = FolderView(
      master: machine.configuration.name, files: files, known: state.known,
      isQuiet: unchangedScans >= Self.quietScans, subfolders: folder?.subfolders ?? [],
      lostMounts: mounts.subtracting(folder?.mounts ?? []))
    let masters = try ClusterSettings.load(machine.layout).controlPlane.map(\.name)
    try await machine.withAPI { client in
      var client = client
      client.timeout = KubeClient.defaultTimeout
      let plan = PublicationPlan(view, records: try await AddonStore(client).list(), masters: masters)
      var problems = plan.problems
      for record in plan.writes {
        // The objects that a later record retires may be in the one that was refused.
        guard problems.count == plan.problems.count || record.retired.isEmpty else { continue }
        do {
          try await AddonStore(client).write(record)
          let verb = view.files?[record.name] == nil ? "is gone" : "has changed"
          machine.logger.info("the file of the add-on \(record.name) \(verb)")
        } catch let status as APIStatus where [400, 403, 413, 422].contains(status.code) {
          problems[record.name] = AddonProblem(
            message: "the cluster cannot store it: \(status.message.prefix(300))")
        }
      }
      let texts = problems.map { $1.text(in: "\(machine.layout.addonDirectory)/\($0)") }
      let used = mounts.filter { mount in
        plan.known.contains {
          $0.hasPrefix(mount) && (view.files?[$0] == nil || !view.lostMounts.contains(mount))
        }
      }
      try save(
        State(
          known: plan.known, inode: plan.known.isEmpty ? nil : folder?.inode,
          mounts: used.isEmpty ? nil : used,
          problems: texts.sorted()))
    }
  }

  private mutating func save(_ new: State) throws {
    guard new != state else { return }
    for problem in new.problems where !state.problems.contains(problem) {
      machine.logger.error("\(problem). What was applied stays, and nothing is pruned.")
    }
    state = new
    try SmallFile.replace(machine.layout.addonStateFile, with: Array(JSONEncoder().encode(new)), mode: 0o600)
  }
}
