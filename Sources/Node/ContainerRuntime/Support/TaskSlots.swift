internal import DequeModule

/// Decides which of the tasks of several owners may run. The owner with the fewest running tasks goes first, and
/// among equals the one that has waited longest.
///
/// Invariant: no owner runs more than `perOwner` tasks, and at most `total` tasks run that are not marked as slow.
struct TaskSlots: Sendable {
  private struct Owner {
    var waiting = Deque<Int>()
    var running = 0
    /// When it came, or last had a turn.
    var turn: Int
  }

  private let total: Int
  private let perOwner: Int
  private var owners: [String: Owner] = [:]
  /// The running tasks that count against `total`.
  private var counted: Set<Int> = []
  private var sequence = 0

  init(total: Int, perOwner: Int) {
    self.total = max(total, 1)
    self.perOwner = max(perOwner, 1)
  }

  /// Returns the task's ticket.
  mutating func add(for owner: String) -> Int {
    sequence += 1
    let ticket = sequence
    owners[owner, default: Owner(turn: ticket)].waiting.append(ticket)
    return ticket
  }

  /// Returns the ticket of a task that runs from now on, if there is room for one.
  mutating func next() -> Int? {
    guard counted.count < total else { return nil }
    var best: (running: Int, turn: Int, name: String)?
    for (name, owner) in owners where !owner.waiting.isEmpty && owner.running < perOwner {
      if let best, (best.running, best.turn) < (owner.running, owner.turn) { continue }
      best = (owner.running, owner.turn, name)
    }
    guard let name = best?.name, let ticket = owners[name]?.waiting.popFirst() else { return nil }
    sequence += 1
    owners[name]?.running += 1
    owners[name]?.turn = sequence
    counted.insert(ticket)
    return ticket
  }

  /// From now on the task holds up only those of its owner.
  mutating func markSlow(_ ticket: Int) { counted.remove(ticket) }

  mutating func finish(_ ticket: Int, of owner: String) {
    counted.remove(ticket)
    owners[owner]?.running -= 1
    forgetIfIdle(owner)
  }

  /// Removes a task that is waiting.
  mutating func cancel(_ ticket: Int, of owner: String) {
    if let index = owners[owner]?.waiting.firstIndex(of: ticket) { owners[owner]?.waiting.remove(at: index) }
    forgetIfIdle(owner)
  }

  private mutating func forgetIfIdle(_ name: String) {
    if owners[name]?.running == 0, owners[name]?.waiting.isEmpty == true { owners[name] = nil }
  }
}
