extension Raft {
  mutating func persisted(_ ticket: PersistTicket) {
    durability.persisted(ticket)
    noteBatchWritten()
    while let first = deferred.first, first.ticket <= ticket {
      deferred.removeFirst()
      outputs.append(.send(first.message, to: first.to))
    }
    continueCampaign()
  }

  mutating func stateMachineApplied(_ index: LogIndex) {
    precondition(index <= committed, "applied an uncommitted entry")
    applied = max(applied, index)
    evict()
  }

  mutating func evict() {
    // Keep entries that are not durable yet, because they could not be read back from disk.
    var unneeded = min(applied, committed, durability.index)
    log.evict(beyond: configuration.maxCachedBytes, upTo: unneeded)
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
