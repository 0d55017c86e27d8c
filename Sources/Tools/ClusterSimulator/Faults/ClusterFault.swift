/// What can go wrong around the controllers.
package enum ClusterFault: String, CaseIterable, Sendable {
  /// Requests, responses and watch events take up to 400 ms, and overtake each other.
  case delay
  case lostRequest = "lost-request"
  case lostResponse = "lost-response"
  /// The API server refuses requests.
  case overload
  /// Somebody else changes objects, so that updates conflict.
  case conflict
  /// The watch of one resource, or of all, is some seconds behind.
  case staleWatch = "stale-watch"
  /// A watch breaks, and then resumes or lists again.
  case brokenWatch = "broken-watch"
  /// A controller manager or a scheduler is killed and started again.
  case crash
  /// A leader shuts down and releases its Lease.
  case handover
  /// A leader is paused. If its Lease expires meanwhile, there are two active leaders when it resumes.
  case pause
  /// A node is silent for a while.
  case nodeDeath = "node-death"
  /// No API server can be reached.
  case outage
  /// Faults at random times rarely meet in the worst order, so this one arranges it: a watch falls behind, and then
  /// the leader loses responses, or is stopped right after a write.
  case ambush
}
