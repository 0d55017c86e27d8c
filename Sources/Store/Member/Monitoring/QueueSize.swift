/// The size of one of a member's queues, for tests that check it against its limit.
package struct QueueSize: Sendable {
  package let name: String
  /// It leaves out the newest item, with which a queue may pass its limit.
  package let bytes: Int
  package let limit: Int
}
