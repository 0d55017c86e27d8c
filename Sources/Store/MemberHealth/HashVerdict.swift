/// What the members' hashes say when they are compared at each point that several of them have.
package struct HashVerdict: Hashable, Sendable {
  /// The members, learners included, whose hash differs from that of a quorum of voters, each with the first
  /// such point.
  package var outvoted: [UInt64: HashPoint] = [:]
  /// A point for which all voters have a hash, and no hash has a quorum.
  package var split: HashPoint?
  /// A point at which hashes differ, and the voters that have not reported it could still form a quorum.
  package var undecided: HashPoint?

  /// `hashes` are by member ID.
  package init(hashes: [UInt64: [HashPoint: UInt64]], voters: Set<UInt64>) {
    var holders: [HashPoint: [UInt64: [UInt64]]] = [:]
    for (member, own) in hashes {
      for (point, hash) in own { holders[point, default: [:]][hash, default: []].append(member) }
    }
    // Newest first, so that the oldest point is the one that remains.
    for (point, groups) in holders.filter({ $0.value.count > 1 }).sorted(by: { $0.key > $1.key }) {
      let votes = groups.mapValues { $0.count(where: voters.contains) }
      if let agreed = votes.first(where: { $0.value > voters.count / 2 })?.key {
        for member in groups.filter({ $0.key != agreed }).values.joined() { outvoted[member] = point }
      } else if votes.values.reduce(0, +) == voters.count {
        split = point
      } else {
        undecided = point
      }
    }
  }
}
