/// The progress of `tern reboot`, as the store has it in JSON until the last machine is back.
///
/// Invariant: at most one machine `isUnderWay`, and its `use` was stored before anything was done to it.
struct RebootRound: Sendable, Equatable, Codable {
  enum State: String, Sendable, Codable {
    case pending, draining, rebooting, done, skipped
  }

  struct Entry: Sendable, Equatable, Codable {
    var name: String
    var isMaster: Bool
    /// The boot that is to end. It is empty for a machine that is skipped from the start.
    var boot: String
    var state = State.pending
    /// What the round restores.
    var use: MachineUse?
    /// The command has run on this machine, so its own service brings it back into use.
    var returnsAlone = false

    var isUnderWay: Bool { state == .draining || state == .rebooting }
    var isOpen: Bool { isUnderWay || state == .pending }
  }

  /// As the command line gave them, sorted. Empty for `--all`.
  var names: [String]
  var entries: [Entry]

  var isFinished: Bool { !entries.contains(where: \.isOpen) }
  var command: String { "tern reboot " + (names.isEmpty ? "--all" : names.joined(separator: " ")) }

  /// Nodes go first, so that an update that breaks the boot costs no master. The machine that runs the command goes last,
  /// and before it the store's leader, so that leadership moves at most twice.
  func ordered(own: String, leader: String?) -> [Entry] {
    func rank(_ entry: Entry) -> Int {
      if !entry.isOpen { return 0 }
      if entry.isUnderWay { return 1 }
      return !entry.isMaster ? 2 : entry.name == own ? 5 : entry.name == leader ? 4 : 3
    }
    return entries.sorted { (rank($0), $0.name) < (rank($1), $1.name) }
  }

  subscript(name: String) -> Entry? { entries.first { $0.name == name } }

  mutating func update(_ name: String, _ change: (inout Entry) -> Void) {
    if let index = entries.firstIndex(where: { $0.name == name }) { change(&entries[index]) }
    assert(entries.count(where: \.isUnderWay) <= 1, "two machines are out of use at once")
  }
}
