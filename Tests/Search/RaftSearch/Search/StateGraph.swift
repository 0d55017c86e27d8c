import Raft

/// One edge of the `StateGraph`.
struct Move {
  enum Source {
    case queue, delayed, member
  }

  enum Action: Equatable {
    case perform, performWithinTurn, lose, delay, duplicate
    case stall(Worker)
    case isolate(member: UInt8)
    case heal
  }

  let action: Action
  let subject: StepCache.Delivery
  var source = Source.member
  var cost: Budget.Kind?
}

/// Says which moves a state of a small world has, and where each leads.
struct StateGraph {
  let cache: StepCache
  private let world: SmallWorld
  private let members: Range<Int>
  private let heal: Move

  init(world: SmallWorld) {
    self.world = world
    cache = StepCache(world: world)
    members = world.members.indices
    heal = Move(action: .heal, subject: cache.delivery(of: .endOfTurn, to: world.members[0]))
  }

  func start() throws(Violation) -> ClusterState {
    var state = ClusterState(
      budget: [:], history: cache.histories.number(of: History(initial: world.membership)))
    for id in world.members { state.nodes[id.offset] = cache.number(of: world.node(id, at: StepCache.now)) }
    func settle(after event: Event, at member: Int) throws(Violation) {
      var moves = [Move(action: .perform, subject: cache.delivery(of: event, to: MemberID(offset: member)))]
      while let move = moves.first, move.action != .heal, try make(move, in: &state, schedule: .ordered) {
        list(&moves, of: state)
      }
    }
    if world.start != .emptyDisks { try settle(after: .timer(.election), at: 0) }
    if world.start == .twoLeaders {
      state.isolated = 1
      try settle(after: .proposals(2), at: 0)
      try settle(after: .timer(.election), at: 1)
      state.isolated = 0
    }
    cache.coverage = []
    state.budget = world.budget
    if world.schedule == .free { state.stalled = .max }
    return state
  }

  /// Replaces `moves` with those of the state, in an order that is the same each time.
  func list(_ moves: inout [Move], of state: ClusterState) {
    moves.removeAll(keepingCapacity: true)
    func add(
      _ action: Move.Action, _ subject: StepCache.Delivery, _ source: Move.Source, _ cost: Budget.Kind?
    ) {
      if let cost, !state.budget.allows(cost) { return }
      moves.append(Move(action: action, subject: subject, source: source, cost: cost))
      if action == .perform, state.budget.allows(.batches) {
        moves.append(Move(action: .performWithinTurn, subject: subject, source: source, cost: cost))
      }
    }
    for member in members {
      for (job, worker) in cache.summaries[Int(state.nodes[member])].jobs
      where state.stalled & ClusterState.bit(of: worker, at: job.to) == 0 {
        add(.perform, job, .member, nil)
        return add(.stall(worker), job, .member, .stalls)
      }
    }
    if let packet = state.queue.first {
      add(.perform, packet, .queue, nil)
      add(.delay, packet, .queue, .delays)
      guard packet.from != packet.to else { return }
      add(.duplicate, packet, .queue, .delays)
      add(.lose, packet, .queue, .losses)
      add(.isolate(member: packet.from), packet, .queue, .partitions)
      return add(.isolate(member: packet.to), packet, .queue, .partitions)
    }
    for packet in state.delayed { add(.perform, packet, .delayed, nil) }
    for member in members {
      let summary = cache.summaries[Int(state.nodes[member])]
      for (job, _) in summary.jobs { add(.perform, job, .member, nil) }
      for (choice, cost) in summary.choices { add(.perform, choice, .member, cost) }
    }
    if state.isolated != 0 { moves.append(heal) }
  }

  /// Returns false if the move leaves the world's bounds.
  func make(_ move: Move, in state: inout ClusterState, schedule: SmallWorld.Schedule? = nil)
    throws(Violation) -> Bool
  {
    if let cost = move.cost { state.budget.spend(cost) }
    if move.source == .queue { state.queue.removeFirst() }
    if move.source == .delayed, let at = state.delayed.firstIndex(of: move.subject) {
      state.delayed.remove(at: at)
    }
    switch move.action {
    case .lose: break
    case .delay: state.delay(move.subject)
    case .stall(let worker): state.stalled |= ClusterState.bit(of: worker, at: move.subject.to)
    case .isolate(let member): state.isolated |= 1 << member
    case .heal: state.isolated = 0
    case .perform, .performWithinTurn, .duplicate:
      if move.action == .duplicate { state.delay(move.subject) }
      if move.action == .performWithinTurn { state.budget.spend(.batches) }
      let member = Int(move.subject.to)
      let step = cache.step(
        move.subject.event, on: state.nodes[member], endsTurn: move.action != .performWithinTurn)
      guard cache.summaries[Int(step.node)].isInBounds else { return false }
      state.nodes[member] = step.node
      if let facts = step.facts { state.history = try cache.record(facts, of: member, in: state) }
      switch schedule ?? world.schedule {
      case .ordered: state.queue += step.packets
      case .free: for packet in step.packets { state.delay(packet) }
      }
    }
    state.dropPacketsOfIsolated()
    return true
  }

  func text(of move: Move) -> String {
    let member = MemberID(offset: Int(move.subject.to))
    let event = cache.events[move.subject.event].text(at: member)
    return switch move.action {
    case .perform: event
    case .performWithinTurn: "\(event), and the turn goes on"
    case .lose: "drop \(event)"
    case .delay: "delay \(event)"
    case .duplicate: "\(event), and a copy is delayed"
    case .stall(let worker): "\(worker) of \(member.name) stalls"
    case .isolate(let offset): "cut off \(MemberID(offset: Int(offset)).name)"
    case .heal: "heal all"
    }
  }
}
