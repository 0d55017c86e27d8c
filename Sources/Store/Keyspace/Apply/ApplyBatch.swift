package import Bytes

/// One committed entry of the log; an entry without a command (a new leader's first) has an empty payload.
package struct CommittedEntry: Sendable {
  package var index: UInt64
  package var term: UInt64
  /// Ends with a command as `CommandCodec` wrote it, or with nothing.
  package var payload: SharedBytes
  /// Where in `payload` the command begins.
  package var start: Int

  package init(index: UInt64, term: UInt64, payload: [UInt8], start: Int = 0) {
    self.init(index: index, term: term, shared: SharedBytes(payload), start: start)
  }

  package init(index: UInt64, term: UInt64, shared payload: SharedBytes, start: Int) {
    precondition(start <= payload.count, "the command offset is beyond the end of its entry")
    self.index = index
    self.term = term
    self.payload = payload
    self.start = start
  }
}

package struct EntryOutcome: Sendable {
  package var index: UInt64
  package var term: UInt64
  /// nil for an entry without a command.
  package var result: Result<CommandResult, KeyspaceError>?
  /// The keyspace's revision right after the entry, for the response header.
  package var revision: Int64
}

/// What a batch of entries did, in order.
package struct AppliedBatch: Sendable {
  /// One for each entry.
  package var outcomes: [EntryOutcome] = []
  /// For watchers: each revision that the batch made, whole.
  package var changes: [RevisionEvents] = []
  package var leaseChanges: [LeaseChange] = []
  /// Where the batch left the keyspace.
  package var position: StorePosition
  /// The system state at `position`, or nil if no entry of the batch changed it.
  package var system: SystemState?
}

extension Apply {
  /// Applies committed entries and moves the writer's applied index and term with the data they are about
  /// (AppliedIndexAtomic). Throws `corrupt` when an entry does not decode: only `CommandCodec` writes
  /// entries, so the log is damaged or newer than this build, and the member must stop. `system` is the
  /// state before the batch, and the caller stores the batch's new one in the same write.
  package static func apply(
    _ entries: [CommittedEntry], to writer: inout some VersionWriting, system: SystemState = SystemState(),
    collectsPrevious: Bool
  ) throws(KeyspaceError) -> AppliedBatch {
    var batch = AppliedBatch(position: writer.position)
    batch.outcomes.reserveCapacity(entries.count)
    batch.changes.reserveCapacity(entries.count)
    var previousBytes = 0
    var system = system
    for entry in entries {
      precondition(
        entry.index == writer.position.appliedIndex &+ 1,
        """
        entry \(entry.index) follows entry \(writer.position.appliedIndex): entries must be applied \
        without gaps
        """)
      var result: Result<CommandResult, KeyspaceError>?
      var isAccepted = false
      var position = writer.position
      if entry.start < entry.payload.count {
        let command = try CommandCodec.decode(shared: entry.payload, from: entry.start)
        let applied = try apply(
          command, to: &writer, system: system,
          collectsPrevious: collectsPrevious && previousBytes < WriteRun.maxPreviousBytes)
        previousBytes += applied.previousBytes
        result = applied.result
        if case .success = applied.result { isAccepted = true }
        if let events = applied.events { batch.changes.append(events) }
        if !applied.leaseChanges.isEmpty { batch.leaseChanges += applied.leaseChanges }
        position = writer.position
        if let changed = applied.system {
          system = changed
          batch.system = changed
          position.rollingHash = RollingHash.continued(position.rollingHash, system: changed)
        }
      }
      position.appliedIndex = entry.index
      position.appliedTerm = entry.term
      position.rollingHash = entry.payload.withUnsafeBytes {
        RollingHash.continued(
          position.rollingHash, index: entry.index, term: entry.term,
          payload: UnsafeRawBufferPointer(rebasing: $0[entry.start...]), position: position,
          accepted: isAccepted)
      }
      writer.setPosition(position)
      batch.outcomes.append(
        EntryOutcome(index: entry.index, term: entry.term, result: result, revision: position.revision))
    }
    batch.position = writer.position
    return batch
  }
}
