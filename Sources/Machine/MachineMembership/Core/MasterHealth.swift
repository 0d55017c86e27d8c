/// Whether a master's member and API server work, as they have said themselves.
package struct MasterHealth: Sendable, Equatable {
  package var isLeader = false
  /// Nil if its member is a voter that is ready, has no alarm, and has served a linearizable read.
  package var memberProblem: String?
  /// Nil if its API server is ready, or was not asked.
  package var apiServerProblem: String?

  package var problem: String? {
    memberProblem.map { "its member is not ready: \($0)" }
      ?? apiServerProblem.map { "its API server is not ready: \($0)" }
  }
}
