internal import Configuration
internal import Keyspace
internal import Logging
internal import MemberTable
internal import Raft

/// Keeps apart the two logs of a cluster that was started twice: see `Lineage`.
extension ConsensusLoop {
  static let splitAdvice: Logger.Message = """
    the cluster was started twice, and its members hold two different histories: a member was restored again or \
    lost its data, and then formed a majority with members that had never met it. The two sides ignore each \
    other, and nothing was changed. Stop all members and keep copies of their data. Then restart the member \
    whose data you want with --force-new-cluster, and let the others join with empty data directories. On a \
    master of `tern init`, run `tern recover` instead
    """

  /// Whether the cluster was recovered or runs under etcd's flags. Release 0.1.0 can do neither.
  var mayStartIncomplete: Bool {
    speaksVersion4 && (parts.configuration.isOnlyInitial || hasOtherClusterID)
  }

  private var hasOtherClusterID: Bool { identity.clusterID != parts.configuration.clusterID }

  /// Nil in a cluster that cannot be started twice.
  var lineage: Lineage? {
    guard mayStartIncomplete else { return nil }
    return lineage(under: view.system.members.isEmpty ? view.known.table : view.system.members)
  }

  private func lineage(under table: MemberTable) -> Lineage {
    var met = identity.knownPeers
    if identity.isFounder { met[myself] = identity.incarnation }
    return Lineage(
      founders: identity.initialVoters ?? (identity.isFounder ? parts.configuration.initialVoters : []),
      hasEntries: core.map { $0.raft.lastIndex >= $0.raft.firstIndex } ?? false, table: table, met: met,
      isRestored: hasOtherClusterID)
  }

  func isOfOtherHistory(_ table: MemberTable) -> Bool {
    lineage?.conflicts(with: lineage(under: table)) == true
  }

  func announceLineage(evenIfUnchanged: Bool) {
    guard let own = lineage, evenIfUnchanged || own != lineages.announced else { return }
    lineages.announced = own
    peers.broadcast(.report(own.report))
    compareLineages()
  }

  func received(_ theirs: Lineage, from peer: MemberID) {
    lineages[peer] = theirs
    compareLineages()
  }

  private func compareLineages() {
    guard let own = lineage else { return }
    for peer in lineages.compare(with: own) {
      logger.error(Self.splitAdvice, metadata: ["peer": "\(name(of: peer))"])
    }
  }
}
