/// A process on a machine of its own: it lives, is paused, dies and lives again.
///
/// Invariant: what was planned for one life never happens in another.
final class SimulatedProcess: @unchecked Sendable {
  // Unchecked: a simulation and all its parts are used by one thread.
  unowned let world: World
  let name: String
  /// The machine's place in the network.
  let machine: Int
  var clock: SimulatedClock
  /// Grows with each birth and each death: even while there is no process.
  private(set) var life = 0
  private(set) var isPaused = false
  var pace = Pace()
  /// They outlast a life, as a stalled disk does.
  private let gates = Work.allCases.map { _ in Gate() }
  private var held: [() -> Void] = []
  /// The work under way, by number. It is kept here so that a death lets go of it.
  private var unfinished: [Int: () -> Void] = [:]
  private var workCount = 0
  /// When each kind of work began, while its worker is at it.
  var busySince: [Work: UInt64] = [:]
  private var atDeath: [() -> Void] = []

  init(_ world: World, name: String, machine: Int, clock: SimulatedClock) {
    self.world = world
    self.name = name
    self.machine = machine
    self.clock = clock
  }

  var isRunning: Bool { life % 2 == 1 }
  var localTime: UInt64 { clock.reading(at: world.now) }

  func perform(_ action: @escaping () -> Void, life: Int) {
    guard life == self.life else { return }
    if isPaused {
      held.append(action)
    } else {
      action()
      world.afterEvent(of: self)
    }
  }

  /// The nanoseconds for which a worker has been at its present jobs.
  func busyTime(of work: Work) -> UInt64 { busySince[work].map { world.now - $0 } ?? 0 }

  func gate(for work: Work) -> Gate { gates[work.rawValue] }

  /// Plans the end of a piece of work of this life, which waits while that kind of work is held.
  func finish(_ work: Work, after delay: UInt64, life: Int, _ action: @escaping () -> Void) {
    guard life == self.life else { return }
    workCount += 1
    unfinished[workCount] = action
    world.timeline.plan(after: delay) { [unowned self, workCount] in
      gate(for: work).pass { [unowned self] in
        if let action = unfinished.removeValue(forKey: workCount) { perform(action, life: life) }
      }
    }
  }

  func begin() {
    precondition(!isRunning, "\(name) is already running")
    life += 1
    isPaused = false
  }

  /// To be done when this life ends.
  func whenDead(_ action: @escaping () -> Void) {
    atDeath.append(action)
  }

  func die() {
    precondition(isRunning, "\(name) is not running")
    world.timeline.forget(self, life: life)
    life += 1
    isPaused = false
    held = []
    unfinished = [:]
    busySince = [:]
    let actions = atDeath
    atDeath = []
    for action in actions { action() }
  }

  func pause() {
    isPaused = true
  }

  func resume() {
    guard isPaused else { return }
    isPaused = false
    let actions = held
    held = []
    for action in actions { world.timeline.plan(at: world.now, for: self, action) }
  }
}
