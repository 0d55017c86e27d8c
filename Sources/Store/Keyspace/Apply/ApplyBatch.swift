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

extension Apply {
  /// Applies committed entries and moves the writer's applied index and term with the data they are about
  /// (AppliedIndexAtomic). Throws `corrupt` when an entry does not decode: only `CommandCodec` writes
  /// entries, so the log is damaged or newer than this build, and the member must stop. `system` is the
  /// state before the batch, and the caller stores the batch's new one in the same write.
  package static func apply(
    _ entries: [CommittedEntry], to writer: inout some VersionWriting, system: SystemState = SystemState(),
    collectsPrevious: Bool
  ) throws(KeyspaceError) -> AppliedBatch {
    var batch = AppliedBatch(changes: BatchChanges(of: entries), position: writer.position)
    batch.outcomes.reserveCapacity(entries.count)
    var previousBytes = 0
    var system = system
    var takesPlainPuts = !collectsPrevious && system.admitsAllPuts
    var window = EntryWindow()
    for place in entries.indices {
      if !window.contains(place) {
        writer.prefetch(window.fill(from: place, of: entries, takesPlainPuts: takesPlainPuts))
      }
      let entry = entries[place]
      precondition(
        entry.index == writer.position.appliedIndex &+ 1,
        """
        entry \(entry.index) follows entry \(writer.position.appliedIndex): entries must be applied \
        without gaps
        """)
      var result: Result<CommandResult, KeyspaceError>?
      var isAccepted = false
      var position = writer.position
      if takesPlainPuts, let put = window[place],
        let stamp = try writer.append(put, of: entry.payload)
      {
        position.revision += 1
        (result, isAccepted) = (.success(.put(previous: nil)), true)
        batch.changes.append(put, entry: place, revision: position.revision, stamp)
      } else if entry.start < entry.payload.count {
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
          (system, batch.system) = (changed, changed)
          takesPlainPuts = !collectsPrevious && system.admitsAllPuts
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
