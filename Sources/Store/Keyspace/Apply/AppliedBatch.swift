internal import Bytes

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
  package var changes: BatchChanges
  package var leaseChanges: [LeaseChange] = []
  /// Where the batch left the keyspace.
  package var position: StorePosition
  /// The system state at `position`, or nil if no entry of the batch changed it.
  package var system: SystemState?
}

/// Each revision that a batch made, whole.
///
/// The event of a `PlainPut` is made when it is read, so a member without watchers makes none.
package struct BatchChanges: RandomAccessCollection, Sendable {
  private enum Change {
    case events(RevisionEvents)
    case put(PlainPut, entry: Int, revision: Int64, VersionStamp)
  }

  private let entries: [CommittedEntry]
  private var changes: [Change] = []
  package private(set) var puts: UInt64 = 0
  package private(set) var deletes: UInt64 = 0
  /// The puts of keys that did not exist.
  package private(set) var creates: UInt64 = 0
  /// The keys and values of all puts.
  package private(set) var putBytes: UInt64 = 0

  package init(_ revisions: [RevisionEvents] = []) {
    entries = []
    for revision in revisions { append(revision) }
  }

  init(of entries: [CommittedEntry]) {
    self.entries = entries
    changes.reserveCapacity(entries.count)
  }

  package var startIndex: Int { 0 }
  package var endIndex: Int { changes.count }

  package subscript(index: Int) -> RevisionEvents {
    switch changes[index] {
    case .events(let events): events
    case .put(let put, let entry, let revision, let stamp):
      RevisionEvents(revision: revision, events: [put.event(of: entries[entry].payload, at: revision, stamp)])
    }
  }

  /// As `Array(self)`, which is not specialized in other modules.
  package var all: [RevisionEvents] { indices.map { self[$0] } }

  mutating func append(_ revision: RevisionEvents) {
    changes.append(.events(revision))
    for index in revision.events.indices {
      guard revision.events[index].kind == .put else {
        deletes += 1
        continue
      }
      let bytes = revision.events[index].keyValue.key.count + revision.events[index].keyValue.value.count
      countPut(bytes: bytes, version: revision.events[index].keyValue.version)
    }
  }

  /// `entry` is the put's place among the batch's entries.
  mutating func append(_ put: PlainPut, entry: Int, revision: Int64, _ stamp: VersionStamp) {
    changes.append(.put(put, entry: entry, revision: revision, stamp))
    countPut(bytes: put.key.count + put.value.count, version: stamp.version)
  }

  private mutating func countPut(bytes: Int, version: Int64) {
    puts += 1
    putBytes += UInt64(bytes)
    if version == 1 { creates += 1 }
  }
}
