internal import Keyspace
internal import Logging
internal import MemberTable
internal import Raft
internal import StoreConfiguration

/// Keeps apart the two logs of a cluster that was started twice: see `Lineage`.
extension ConsensusLoop {
  static let splitAdvice: Logger.Message = """
    the cluster was started twice, and its members hold two different histories: a member was restored again or \
    lost its data, and then formed a majority with members that had never met it. The two sides ignore each \
    other, and nothing was changed. Stop all members and keep copies of their data. Then restart the member \
    whose data you want with --force-new-cluster, and let the others join with empty data directories. On a \
    master of `tern init`, run `tern recover` instead
    """

  /// Nil in a cluster that cannot be started twice.
  var lineage: Lineage? {
    guard identityState.mayStartIncomplete else { return nil }
    return lineage(under: view.system.members.isEmpty ? view.known.table : view.system.members)
  }

  private func lineage(under table: MemberTable) -> Lineage {
    identityState.lineage(under: table, hasEntries: hasEntries)
  }

  var hasEntries: Bool { core?.read { $0.lastIndex >= $0.firstIndex } ?? false }

  func isOfOtherHistory(_ table: MemberTable) -> Bool {
    lineage?.conflicts(with: lineage(under: table)) == true
  }

  func announceLineage(evenIfUnchanged: Bool) {
    guard let own = lineage, evenIfUnchanged || own != identityState.lineages.announced else { return }
    identityState.lineages.announced = own
    peers.broadcast(.report(own.report))
    compareLineages()
  }

  func received(_ theirs: Lineage, from peer: MemberID) {
    identityState.lineages[peer] = theirs
    compareLineages()
  }

  private func compareLineages() {
    guard let own = lineage else { return }
    for peer in identityState.lineages.compare(with: own) {
      logger.error(Self.splitAdvice, metadata: ["peer": "\(name(of: peer))"])
    }
  }
}
