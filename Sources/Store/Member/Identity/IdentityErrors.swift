internal import Host
internal import Raft

/// A member whose data directory is not the one that its peers know.
package struct RefusedIdentity: Error, CustomStringConvertible {
  let name: String
  let peer: String

  package var description: String {
    """
    member \(name) was rejected: its data directory is not the one that member \(peer) has recorded for \
    it. Put the original directory back, or start the member with an empty one: it then rejoins as a \
    learner and receives all data from the cluster. Keep a copy of this directory: if it has served \
    clients, it may hold writes that member \(peer) lacks.
    """
  }
}

/// A member that another data directory has permanently replaced.
package struct ReplacedIdentity: Error, CustomStringConvertible {
  let name: String
  let id: MemberID
  let successor: MemberID

  package var description: String {
    """
    member \(name) was rejected: its data directory (ID \(id)) was considered lost and has been replaced \
    by another (ID \(successor)). Start the member with the replacement directory. If that is lost too, \
    move this directory's contents elsewhere and start with it empty: the member then rejoins as a \
    learner.
    """
  }
}

/// A member that was removed from its cluster.
package struct RemovedMember: Error, CustomStringConvertible {
  let name: String
  let id: MemberID

  package var description: String {
    """
    member \(name) (ID \(id)) has been permanently removed from the cluster, and its data directory cannot be \
    used again. To bring this machine back, add it with \(ProgramName.quoting("member add")) and start it with an empty directory.
    """
  }
}
