/// The size of one of a member's queues, for tests that check it against its limit.
package struct QueueSize: Sendable {
  package let name: String
  /// A queue may pass its limit by one item. This leaves that item out, or the most that it can hold.
  package let bytes: Int
  package let limit: Int

  package init(name: String, bytes: Int, limit: Int) {
    self.name = name
    self.bytes = bytes
    self.limit = limit
  }
}

extension Raft {
  /// The entries that wait for their commit, for the slowest follower, and for this member's disk.
  package var queueSizes: [QueueSize] {
    let entry = configuration.maxEntryBytes
    let inflight = state.leader?.peers.lazy.map { PeerProgress($0).inflightBytes }.max() ?? 0
    return [
      QueueSize(
        name: "uncommitted", bytes: (state.leader?.uncommittedBytes ?? 0) - entry,
        limit: configuration.maxUncommittedBytes),
      QueueSize(
        name: "inflight", bytes: inflight - max(entry, configuration.maxMessageBytes),
        limit: configuration.maxInflightBytes),
      // A leader logs a change of membership even behind the write that has passed the limit.
      QueueSize(
        name: "disk", bytes: durability.pendingBytes - durability.largestPendingBytes - entry,
        limit: configuration.maxUncommittedBytes + configuration.maxInflightBytes),
    ]
  }
}
