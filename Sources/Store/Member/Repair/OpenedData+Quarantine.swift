internal import Host
internal import Logging
internal import MemberTable
internal import Raft
internal import Reconfiguration
internal import StoreConfiguration

extension Member.Options {
  /// Corrupt data is quarantined if the configuration allows it and the peers form a quorum without this
  /// member.
  var quarantinesCorruptData: Bool { configuration.repair == .automatic && canRecoverFromPeers }

  private var canRecoverFromPeers: Bool {
    let (_, peers, quorum) = storedVoters
    return peers.count >= quorum
  }

  func readIdentity() throws -> DataIdentity? {
    try DataIdentity.read(
      directory: dataDirectory, clusterID: configuration.clusterID, slot: configuration.slot(of: member),
      name: member.name, isTrusted: configuration.isOnlyInitial)
  }

  /// The cluster ID in the identity file or, if that cannot be read, the cached or the configured one.
  var storedClusterID: UInt64 {
    (try? readIdentity())?.clusterID ?? TableCopy.read(in: dataDirectory)?.clusterID
      ?? configuration.clusterID
  }

  typealias Voters = (directory: MemberDirectory, peers: [MemberRecord], quorum: Int)

  var storedTable: TableCopy {
    let clusterID = storedClusterID
    return TableCopy.read(in: dataDirectory).flatMap { $0.clusterID == clusterID ? $0 : nil }
      ?? TableCopy(clusterID: clusterID)
  }

  /// The other voters and the size of a quorum, as far as they can be told without the keyspace.
  var storedVoters: Voters { voters(in: storedTable.table) }

  func voters(in table: MemberTable) -> Voters {
    let slot = (try? readIdentity())?.slot
    let directory = MemberDirectory(
      table: table, configuration: configuration, own: member,
      ownSlot: (slot ?? configuration.slot(of: member)).initialID)
    let voters = directory.records.filter { !$0.isLearner && !$0.isUnstarted }
    let peers = voters.filter { record in
      slot.map { !record.holds($0.initialID) } ?? (record.name != member.name)
    }
    return (directory, peers, voters.count / 2 + 1)
  }

  /// Wraps corruption that is not quarantined now in an error that tells the operator what to do.
  func explained(_ corruption: any Error) -> any Error {
    guard canRecoverFromPeers else { return CorruptionWithoutQuorum(cause: corruption) }
    return quarantinesCorruptData
      ? CorruptionInUse(cause: corruption)
      : CorruptionAwaitingRepair(cause: corruption, directory: dataDirectory)
  }
}

extension OpenedData {
  /// Opens a member's data directory. Corrupt data is quarantined, and the member starts empty and rejoins
  /// its cluster as a learner.
  ///
  /// Throws `PendingQuarantine` if the peers must be asked first. Once enough of them have the data, call
  /// this again with that error as `corruption`.
  static func openOrQuarantine(
    _ options: Member.Options, on platform: any Platform, quarantining corruption: PendingQuarantine?
  ) throws -> (identity: DataIdentity, data: OpenedData) {
    try RestoredData.checkComplete(options.dataDirectory)
    // The identity is checked first. A directory that belongs to another member, or cannot be read now, is
    // not corrupt, even if it has a corruption marker.
    let found = try StoredIdentity(options)
    if found.isAdmitted == true { try Quarantine.checkMounts(options.dataDirectory) }
    do {
      if let corruption { throw corruption.cause }
      if let corruption = options.knownCorruption { throw RecordedCorruption(reason: corruption) }
      try Quarantine.checkNote(in: options.dataDirectory)
      return try open(options, found.identity(), on: platform)
    } catch  where Quarantine.isCorruption(error) {
      guard options.quarantinesCorruptData else { throw options.explained(error) }
      try Quarantine.checkMovable(options.dataDirectory, error, now: options.now)
      // A directory that was never admitted has neither voted nor acknowledged any entry.
      let hasNothingToLose = found.isAdmitted == false && !(error is LostData)
      guard corruption != nil || hasNothingToLose else { throw PendingQuarantine(cause: error) }
      // After a crash the quarantine resumes from the marker alone, which does not record that the identity
      // does not belong to the data. So the identity is replaced first.
      if found.isAdmitted == false, !hasNothingToLose { try replaceIdentity(options) }
      try quarantine(options, because: error, keepingIdentity: hasNothingToLose, on: platform)
      return try open(options, StoredIdentity(options).identity(), on: platform)
    }
  }

  private static func open(
    _ options: Member.Options, _ found: DataIdentity?, on platform: any Platform
  ) throws -> (identity: DataIdentity, data: OpenedData) {
    let directory = options.dataDirectory
    if found == nil { try Quarantine.checkHoldsNoData(directory) }
    if found == nil, options.configuration.members.contains(where: { $0.initialClusterState == .existing }) {
      // The cluster exists, but the initial members that are still listed may be too few to reveal that: a
      // sole initial member asks nobody. Under an ID of its own the directory can never bootstrap a second
      // cluster.
      try replaceIdentity(options)
      return try open(options, options.readIdentity(), on: platform)
    }
    let identity =
      try found
      ?? DataIdentity.create(
        directory: directory, clusterID: options.configuration.clusterID,
        memberID: options.configuration.slot(of: options.member).initialID, incarnation: options.seed)
    return (identity, try OpenedData(options, identity, on: platform))
  }

  /// Pass `keepingIdentity` if the identity may still be needed to bootstrap the cluster.
  private static func quarantine(
    _ options: Member.Options, because cause: any Error, keepingIdentity: Bool, on platform: any Platform
  ) throws {
    let directory = options.dataDirectory
    let folder = try Quarantine.quarantine(
      directory: directory, because: "\(cause)", at: options.now,
      moveLog: { try platform.moveLog(directory + "/log", to: $0) },
      replaceIdentity: {
        if !keepingIdentity { try replaceIdentity(options) }
      })
    options.logger.error(
      """
      quarantined corrupt data; this member will recover from its peers with a new member ID. Delete the \
      quarantine directory when you no longer need it
      """,
      metadata: MemberEvent.dataQuarantined.metadata(["damage": "\(cause)", "folder": "\(folder)"]))
  }

  private static func replaceIdentity(_ options: Member.Options) throws {
    try DataIdentity.replace(
      directory: options.dataDirectory, clusterID: options.storedClusterID,
      memberID: options.configuration.slot(of: options.member).initialID, incarnation: options.seed)
  }
}

/// The result of reading a data directory's file `identity` once.
private enum StoredIdentity {
  case none
  case intact(DataIdentity)
  case corrupt(CorruptFile)

  init(_ options: Member.Options) throws {
    do {
      self = try options.readIdentity().map { .intact($0) } ?? .none
    } catch let error as CorruptFile {
      self = .corrupt(error)
    }
  }

  /// Nil if the identity is missing or corrupt.
  var isAdmitted: Bool? {
    if case .intact(let identity) = self { identity.isAdmitted } else { nil }
  }

  func identity() throws -> DataIdentity? {
    switch self {
    case .none: nil
    case .intact(let identity): identity
    case .corrupt(let error): throw error
    }
  }
}

extension Member.Options {
  /// Seconds since 1970.
  fileprivate var now: UInt64 { seed / 1_000_000_000 }
}

/// Corruption in a cluster of one or two members, where the peers are too few to recover from.
struct CorruptionWithoutQuorum: Error, CustomStringConvertible {
  let cause: any Error

  var description: String {
    """
    \(cause). The cluster has too few members to recover from: the other members must form a majority \
    without this one. Nothing was changed. Keep a copy of the data directory and check the disk. Then \
    go on from an intact member with --force-new-cluster or, if there is none, from a snapshot with \
    \(ProgramName.quoting("snapshot restore")). On a master of `tern init`, `tern recover` does both.
    """
  }
}

/// Corruption that was detected while the data was in use.
package struct CorruptionInUse: Error, CustomStringConvertible {
  package let cause: any Error

  package var description: String {
    """
    \(cause). Restart this member: once enough peers respond to form a majority, it quarantines its data \
    and recovers from them.
    """
  }
}

/// Corruption that was left in place, because cluster.conf asks for manual repair.
struct CorruptionAwaitingRepair: Error, CustomStringConvertible {
  let cause: any Error
  let directory: String

  var description: String {
    """
    \(cause). Nothing was changed, because cluster.conf sets repair = \"manual\". To recover from the \
    other members, move the contents of \(directory) elsewhere and start this member with the directory \
    empty.
    """
  }
}
