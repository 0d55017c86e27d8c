internal import Keyspace
internal import Logging
internal import NIOCore
internal import Raft
internal import StoreConfiguration
internal import WriteAheadLog

/// A member's log and keyspace, opened from its data directory and reconciled with each other.
struct OpenedData {
  let log: WriteAheadLog
  let keyspace: Keyspace
  let restored: RestoredState
  /// As of the keyspace's applied index.
  let membership: Membership
  /// Whether the whole keyspace file has been verified, and not only its first part.
  let isChecked: Bool

  init(_ options: Member.Options, _ identity: DataIdentity, on platform: any Platform) throws {
    let started = platform.eventLoop.now
    let limits = options.configuration.limits
    var storeOptions = StoreOptions(deltaLimit: limits.deltaBytes, fullBelow: 2 * limits.logSegmentBytes)
    // The lock on the data directory keeps other processes out.
    storeOptions.locksInMemory = true
    storeOptions.steps = options.tuning.steps
    let store = try VersionStore.open(directory: options.dataDirectory + "/keyspace", options: storeOptions)
    isChecked = try KeyspaceCheck.begin(store, on: platform)
    var logOptions = LogOptions(segmentBytes: limits.logSegmentBytes)
    logOptions.tailBytes = limits.deltaBytes
    logOptions.makesNew = !identity.isAdmitted
    let (log, recovered) = try platform.openLog(
      directory: options.dataDirectory + "/log", options: logOptions)
    self.log = log
    keyspace = Keyspace(store: store)
    let isEmpty =
      recovered.last == .origin && recovered.hardState == HardState() && store.position.appliedIndex == 0
    guard identity.isAdmitted || isEmpty else {
      throw LostData(
        "\(options.dataDirectory) contains member data, but the identity file does not belong to that data")
    }
    if let stored = try Self.membership(in: store) {
      membership = stored
    } else if identity.isFounder {
      membership = Membership(voters: identity.initialVoters ?? options.configuration.initialVoters)
    } else {
      membership = .none
    }
    let checkpoint = LogPosition(index: store.position.appliedIndex, term: store.position.appliedTerm)
    restored = try Self.reconcile(log, recovered, checkpoint: checkpoint, membership: membership)
    options.logger.info(
      "opened data directory",
      metadata: [
        "took": "\((platform.eventLoop.now - started).nanoseconds / 1_000_000) ms",
        "checkpoint": "\(checkpoint.index)", "log": "\(recovered.cut.index + 1)...\(recovered.last.index)",
        "revision": "\(store.position.revision)",
        "checked": isChecked ? "all" : "partial; continuing in the background",
      ])
    if let dropped = recovered.droppedTail {
      options.logger.info(
        "discarded torn write at end of WAL",
        metadata: MemberEvent.tornWriteDiscarded.metadata([
          "segment": "\(dropped.segment)", "offset": "\(dropped.offset)",
        ]))
    }
  }

  private static func membership(in store: VersionStore) throws -> Membership? {
    let stored = try store.blob(Membership.blobName)
    do throws(MembershipError) {
      return try Membership(stored: stored)
    } catch {
      throw StoreError.corrupt("cannot decode the stored membership: \(error)")
    }
  }

  private static func reconcile(
    _ log: WriteAheadLog, _ recovered: RecoveredLog, checkpoint: LogPosition, membership: Membership
  ) throws -> RestoredState {
    let outcome: Reconciliation
    do throws(MembershipError) {
      outcome = try recovered.reconciled(with: checkpoint, membership: membership)
    } catch {
      throw StoreError.corrupt("cannot decode the stored membership: \(error)")
    }
    switch outcome {
    case .keep(let state): return state
    case .startAnew(let state):
      try log.reset(to: checkpoint, hardState: recovered.hardState)
      return state
    case .missing(let cut):
      throw LostData(
        """
        the WAL starts after index \(cut), but the keyspace ends at index \(checkpoint.index): the \
        entries in between are missing
        """
      )
    }
  }
}

extension Membership {
  fileprivate static let blobName = "membership"

  /// The form in which a checkpoint stores the membership.
  var blobs: [String: [UInt8]] { [Self.blobName: encoded] }

  /// Decodes a checkpoint's membership. Returns nil if the checkpoint was written before any was known.
  init?(stored bytes: [UInt8]?) throws(MembershipError) {
    guard let bytes, bytes != Membership.none.encoded else { return nil }
    try self.init(decoding: bytes)
  }
}
