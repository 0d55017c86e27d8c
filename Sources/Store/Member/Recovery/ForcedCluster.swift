internal import Host
internal import Keyspace
internal import Logging
internal import MemberTable
internal import Raft
internal import Reconfiguration
internal import StoreAuthorization
internal import StoreConfiguration
internal import WriteAheadLog

#if canImport(Glibc)
  internal import Glibc
#endif

/// `--force-new-cluster`: makes one member the only voter of a new cluster, with all of its data.
package enum ForcedCluster {
  /// Exists from a forced start or a restore until the first start without the flag. Forcing the cluster at
  /// every restart would expel the members that have rejoined, and lose the writes that only they had.
  static let markerName = "cluster-forced"

  /// Prepares the data directory for `Member.start`. To be called at every start, with or without the flag.
  package static func prepare(_ options: Member.Options, on platform: any Platform) throws {
    let marker = "\(options.dataDirectory)/\(markerName)"
    switch (options.forcesNewCluster, access(marker, F_OK) == 0) {
    case (false, false): break
    case (false, true):
      try DurableFile.remove(marker)
      try DurableFile.syncDirectory(of: marker)
    case (true, true):
      options.logger.warning(
        """
        ignoring --force-new-cluster, because this cluster was already forced or restored; remove the flag. \
        To force a new cluster, first start once without it, or delete the marker file
        """, metadata: ["marker": "\(marker)"])
    case (true, false):
      try force(options, on: platform)
      try DurableFile.write([], to: marker)
      try DurableFile.syncDirectory(of: marker)
    }
  }

  /// If this is interrupted, it can be done again from the start.
  private static func force(_ options: Member.Options, on platform: any Platform) throws {
    var (identity, data) = try open(options, on: platform)
    let last = data.log.durablePosition
    guard last.index > 0 else {
      try data.log.close()
      throw noData(options)
    }
    // The cached member table counts only under the present cluster ID.
    let wasVoter = options.storedVoters.directory.records.contains {
      $0.holds(identity.memberID) && !$0.isLearner
    }
    // The ID changes first: a single voter must never run where members of the old cluster can reach it.
    try identity.update { $0.startCluster(ClusterID.replacing($0.clusterID, entropy: options.seed)) }

    // Committing these entries commits the whole log. Its last entries may have been acknowledged without this
    // member hearing of it.
    let term = max(data.restored.hardState.term, last.term) + 1
    var entries: [Entry] = []
    func append(_ kind: Entry.Kind, _ payload: [UInt8]) {
      entries.append(
        Entry(index: last.index + UInt64(entries.count) + 1, term: term, kind: kind, payload: payload))
    }
    var placeholders: [MemberID] = []
    if options.configuration.isOnlyInitial || !wasVoter {
      // As in etcd, the other members are removed and have to be added again. This also makes a learner a voter.
      let command = Command.asUser(.system, .members(.keepOnly(id: identity.memberID.rawValue)))
      append(
        .command,
        CommandEnvelope.encode(origin: MemberID(0), id: 0, command: try CommandCodec.encode(command)))
    } else {
      placeholders = (data.membership.all + (data.restored.memberships.last?.membership.all ?? []))
        .filter { !identity.slot.holds($0) }.map(\.placeholder)
    }
    append(.membership, Membership(voters: [identity.memberID], learners: placeholders).encoded)
    try data.log.append(
      hardState: HardState(term: term), entries: entries, commit: last.index + UInt64(entries.count))
    try data.log.close()
    options.logger.notice(
      "forced a new cluster with this member as its only voter; start the others with empty data directories",
      metadata: ["cluster": "\(String(identity.clusterID, radix: 16))", "index": "\(last.index)"])
  }

  /// Corrupt data is an error here, because there is no peer to recover from.
  private static func open(
    _ options: Member.Options, on platform: any Platform
  ) throws -> (DataIdentity, OpenedData) {
    let directory = options.dataDirectory
    try RestoredData.checkComplete(directory)
    do {
      let identity = try options.readIdentity()
      guard let identity, identity.isAdmitted else { throw noData(options) }
      if let corruption = options.knownCorruption { throw RecordedCorruption(reason: corruption) }
      try Quarantine.checkNote(in: directory)
      try Quarantine.checkMounts(directory)
      let data = try OpenedData(options, identity, on: platform)
      if !data.isChecked { while try !data.keyspace.store.verifyStep() {} }
      return (identity, data)
    } catch  where Quarantine.isCorruption(error) {
      throw RecoveryError(
        "cannot force a new cluster from \(directory): \(error). Use another member, or restore a snapshot.")
    }
  }

  private static func noData(_ options: Member.Options) -> RecoveryError {
    RecoveryError(
      """
      cannot force a new cluster: \(options.dataDirectory) contains no data. Pass --force-new-cluster only \
      to the surviving member, and start the others without it.
      """)
  }
}
