/// Visits every state of a small world, breadth first, so that the first violation has a short trail.
///
/// There are two reductions, and neither loses a run. A state is skipped if it was seen with at least as much left of
/// every budget. And a state with only one move is passed through without being stored.
package final class Search {
  package struct Failure: Error, CustomStringConvertible {
    package let violation: Violation
    let trail: String

    package var description: String { "\(trail)\n\(violation)" }
  }

  /// How a stored state was reached: by the move at this position in the list of that earlier state.
  private struct Origin {
    let state: Int32
    let move: Int32
  }

  /// After so many moves without a choice a state is stored anyway, so that a cycle of them ends.
  private static let maxForcedMoves = 100

  private let graph: StateGraph
  private var start: ClusterState?
  /// The budgets with which each fingerprint was seen. Further ones of a fingerprint are under the following keys.
  private var visited: [UInt64: Budget] = [:]
  private var origins = [Origin(state: 0, move: 0)]
  private var current = Origin(state: 0, move: 0)
  /// The moves that have been begun since the last stored state.
  private var begunMoves = 0

  package init(_ world: SmallWorld) { graph = StateGraph(world: world) }

  package var states: Int { origins.count }
  package var memberStates: Int { graph.cache.summaries.count }
  package var coverage: Set<CoveragePoint> { graph.cache.coverage }

  package func run() throws(Failure) {
    do throws(Violation) {
      let first = try graph.start()
      start = first
      var level = [first]
      var (number, moves, scratch) = (Int32(0), [Move](), [Move]())
      while !level.isEmpty {
        for state in exchange(&level, with: []) {
          graph.list(&moves, of: state)
          for (position, move) in moves.enumerated() {
            (current, begunMoves) = (Origin(state: number, move: Int32(position)), 0)
            let next = try follow(move, from: state, &scratch) { _ in
              begunMoves += 1
              return true
            }
            guard let next, visit(next) else { continue }
            origins.append(current)
            level.append(next)
          }
          number += 1
        }
      }
    } catch {
      throw Failure(violation: error, trail: trail)
    }
  }

  /// Makes the move, and those after it that have no alternative. Returns nil if one is out of bounds, or if
  /// `mayMake` declines it.
  private func follow(
    _ first: Move, from start: ClusterState, _ moves: inout [Move], mayMake: (Move) -> Bool
  ) throws(Violation) -> ClusterState? {
    var (state, move) = (start, first)
    for _ in 0..<Self.maxForcedMoves {
      guard mayMake(move), try graph.make(move, in: &state) else { return nil }
      graph.list(&moves, of: state)
      guard moves.count == 1, moves[0].cost == nil else { break }
      move = moves[0]
    }
    return state
  }

  /// Returns whether the state is new.
  private func visit(_ state: ClusterState) -> Bool {
    var key = state.fingerprint
    while let seen = visited[key] {
      if seen.covers(state.budget) { return false }
      if state.budget.covers(seen) { break }
      key &+= 1
    }
    visited[key] = state.budget
    return true
  }

  /// The moves up to the one that is being made, a line each. What happens by itself is indented. The last move is
  /// not repeated, so this also works after it has trapped.
  package var trail: String {
    guard var state = start else { return "on the way to the world's start" }
    var path = [current]
    while let last = path.last, last.state > 0 { path.append(origins[Int(last.state)]) }
    var (lines, moves) = ([String](), [Move]())
    while let origin = path.popLast() {
      graph.list(&moves, of: state)
      let end = path.isEmpty ? lines.count + begunMoves : .max
      let next = try? follow(moves[Int(origin.move)], from: state, &moves) { move in
        let isRoutine = move.action == .perform && move.cost == nil && move.source != .delayed
        lines.append((isRoutine ? "    " : "") + graph.text(of: move))
        return lines.count < end
      }
      state = next ?? state
    }
    return lines.joined(separator: "\n")
  }
}
