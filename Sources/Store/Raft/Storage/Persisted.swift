extension Raft {
  mutating func persisted(_ ticket: PersistTicket) {
    durability.persisted(ticket)
    noteBatchWritten()
    while let first = deferred.first, first.ticket <= ticket {
      deferred.removeFirst()
      outputs.append(.send(first.message, to: first.to))
    }
    continueCampaign()
    limitCache()
  }

  /// Whether more waits for the disk than the limits on uncommitted and in-flight entries explain. Those alone are
  /// no bound: followers commit without the leader's disk, and each new connection or term begins a new window.
  var isDiskBehind: Bool {
    durability.pendingBytes - configuration.maxInflightBytes >= configuration.maxUncommittedBytes
  }

  mutating func stateMachineApplied(_ index: LogIndex) {
    precondition(index <= committed, "applied an uncommitted entry")
    applied = max(applied, index)
    evict()
  }

  /// Evicts even entries that are not applied yet, so that a slow state machine costs no memory. The shell reads
  /// them back, which it could not do with entries that are not durable.
  private mutating func limitCache() {
    log.evict(beyond: configuration.maxCachedBytes, upTo: min(announcedCommit, durability.index))
  }

  private mutating func evict() {
    limitCache()
    var unneeded = min(applied, durability.index)
    if case .leader(let leader) = state {
      for peer in leader.peers where peer.isOpen { unneeded = min(unneeded, peer.next - 1) }
    }
    log.evict(beyond: configuration.maxCachedBytes / 16, upTo: unneeded)
  }

  mutating func cutLog(to descriptor: SnapshotDescriptor) {
    guard descriptor.position.index > log.cut.index else { return }
    precondition(descriptor.position.index <= applied, "cannot compact the log beyond the applied index")
    log.cut(to: descriptor)
  }
}
