internal import Bytes
internal import Keyspace
internal import MemberTable
internal import Raft
internal import Reconfiguration
internal import StoreConfiguration

/// What one member knows of its cluster's members and level.
///
/// Invariant: `known` is the applied table, unless a peer or the cache had one of a later index.
struct MemberView {
  /// The system state as of `appliedIndex`.
  private(set) var system: SystemState
  private(set) var known: TableCopy
  private(set) var directory: MemberDirectory
  /// An applied index by which the present downgrade had begun, while one is under way.
  private(set) var downgradeIndex: LogIndex?
  /// Whether the previous release has run on this data directory since the downgrade began.
  private(set) var hasRunPreviousRelease: Bool
  private(set) var appliedIndex: LogIndex
  private var ownSlot: MemberSlot
  private let configuration: ClusterConfiguration
  private let own: MemberConfiguration
  private let restored: [MemberRecord]

  init(
    configuration: ClusterConfiguration, own: MemberConfiguration, identity: DataIdentity,
    system: SystemState, appliedIndex: LogIndex, cached: TableCopy?, hasDowngradeMarker: Bool
  ) {
    self.configuration = configuration
    self.own = own
    self.system = system
    self.appliedIndex = appliedIndex
    ownSlot = identity.slot
    downgradeIndex = system.isDowngrading ? appliedIndex : nil
    hasRunPreviousRelease = system.isDowngrading && !hasDowngradeMarker
    known = TableCopy(clusterID: identity.clusterID, index: appliedIndex, table: system.members)
    let stored = cached?.clusterID == identity.clusterID ? cached : nil
    if let stored, stored.index > appliedIndex { known = stored }
    restored = stored.flatMap { $0.isFromRestore ? $0.table.members : nil } ?? []
    directory = MemberDirectory(
      table: known.table, configuration: configuration, own: own, ownSlot: ownSlot.initialID,
      restored: restored)
  }

  /// The log index up to which `known` is current.
  var index: LogIndex { max(appliedIndex, known.index) }

  var level: FeatureLevel { known.table.isEmpty ? system.level : .v2 }

  /// Takes in an applied batch or snapshot. Returns whether anything but the index has changed.
  mutating func applied(_ index: LogIndex, system new: SystemState?) -> Bool {
    let wasAhead = known.index > appliedIndex
    appliedIndex = index
    guard new != nil || (wasAhead && index >= known.index) else { return false }
    if let new {
      // Nothing but its end changes the state of a downgrade. So if a batch leaves one under way, that is a new one,
      // even if the last was under way before the batch. A snapshot may hide the same.
      downgradeIndex = new.isDowngrading ? index : nil
      hasRunPreviousRelease = false
      system = new
    }
    if index >= known.index, system.members != known.table {
      replace(TableCopy(clusterID: known.clusterID, index: index, table: system.members))
    }
    return true
  }

  /// Whether the `DowngradeMarker` must be written before the applier gets these entries, or with nil a snapshot. They may
  /// end one downgrade and begin the next, and a crash after their checkpoint must not find the marker still missing.
  @inline(__always) func needsDowngradeMarker(before entries: [Entry]?) -> Bool {
    hasRunPreviousRelease
      && entries?.contains {
        $0.kind == .command
          && CommandHeader($0.payload.array, from: CommandEnvelope.headerLength).newLevel == .latest
      } != false
  }

  /// Takes a peer's copy if it is of this cluster and newer.
  mutating func learn(_ copy: TableCopy) {
    if copy.clusterID == known.clusterID, copy.index > index, !copy.table.isEmpty { replace(copy) }
  }

  /// Follows a blank data directory to another slot or cluster.
  mutating func moved(_ identity: DataIdentity) {
    ownSlot = identity.slot
    replace(identity.clusterID == known.clusterID ? known : TableCopy(clusterID: identity.clusterID))
  }

  private mutating func replace(_ copy: TableCopy) {
    assert(copy.index > appliedIndex || copy.table == system.members, "an old table replaces the applied one")
    known = copy
    directory = MemberDirectory(
      table: copy.table, configuration: configuration, own: own, ownSlot: ownSlot.initialID,
      restored: restored)
  }
}
