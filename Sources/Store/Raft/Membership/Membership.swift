/// The voters and learners of the cluster, which the paper calls its configuration. During a change the
/// membership is joint (§6 of the paper, §4.3 of the thesis): a decision needs a majority of `voters` and one
/// of `outgoing`.
///
/// Invariants: each list is sorted and has no duplicates. No learner is in `voters` or `outgoing`. `voters`
/// is not empty once the cluster has been bootstrapped.
public struct Membership: Hashable, Sendable {
  /// The members whose majority decides.
  public private(set) var voters: [MemberID]
  /// The voters before the change, in a joint membership. Otherwise it is empty.
  public private(set) var outgoing: [MemberID]
  /// The members that receive the log but count in no quorum.
  public private(set) var learners: [MemberID]

  /// Creates a membership that is not joint. A member in both lists is a voter.
  public init(voters: some Sequence<MemberID>, learners: some Sequence<MemberID> = [MemberID]()) {
    self.init(voters: voters, outgoing: [MemberID](), learners: learners)
  }

  package init(
    voters: some Sequence<MemberID>, outgoing: some Sequence<MemberID>, learners: some Sequence<MemberID>
  ) {
    self.voters = Set(voters).sorted()
    self.outgoing = Set(outgoing).sorted()
    let voting = Set(self.voters).union(self.outgoing)
    self.learners = Set(learners).subtracting(voting).sorted()
  }

  /// The membership of a member that is joining an existing cluster. Until it receives the real one from the
  /// leader, it knows no peers and cannot campaign.
  public static let none = Membership(voters: [])

  /// Whether a change of voters is under way.
  public var isJoint: Bool { !outgoing.isEmpty }

  /// All voters, outgoing voters and learners, without duplicates and sorted by ID.
  public var all: [MemberID] {
    Set(voters).union(outgoing).union(learners).sorted()
  }

  package func contains(_ member: MemberID) -> Bool {
    isVoter(member) || learners.contains(member)
  }

  /// Whether the member is in `voters` or in `outgoing`.
  package func isVoter(_ member: MemberID) -> Bool {
    voters.contains(member) || outgoing.contains(member)
  }

  /// The membership that follows this joint one.
  package var settled: Membership {
    Membership(voters: voters, learners: learners)
  }
}

// MARK: - Quorums

extension Membership {
  /// Whether the members for which `agrees` holds are a majority of `voters` and, if joint, of `outgoing`.
  package func hasQuorum(where agrees: (MemberID) -> Bool) -> Bool {
    Self.majority(of: voters, where: agrees)
      && (outgoing.isEmpty || Self.majority(of: outgoing, where: agrees))
  }

  private static func majority(of members: [MemberID], where agrees: (MemberID) -> Bool) -> Bool {
    var count = 0
    for member in members where agrees(member) { count += 1 }
    return count > members.count / 2
  }

  /// Returns the highest index that a majority of `voters` and, if joint, of `outgoing` has reached.
  package func quorumIndex(_ reached: (MemberID) -> LogIndex) -> LogIndex {
    let index = Self.majorityIndex(of: voters, reached)
    return outgoing.isEmpty ? index : min(index, Self.majorityIndex(of: outgoing, reached))
  }

  /// This is quadratic so that it need not allocate: there are few voters, and it runs for every
  /// acknowledgement.
  private static func majorityIndex(of members: [MemberID], _ reached: (MemberID) -> LogIndex) -> LogIndex {
    var best: LogIndex = 0
    for member in members {
      let candidate = reached(member)
      guard candidate > best else { continue }
      var count = 0
      for other in members where reached(other) >= candidate { count += 1 }
      if count > members.count / 2 { best = candidate }
    }
    return best
  }
}

// MARK: - Encoding

/// Bytes are not an encoded membership.
public enum MembershipError: Error, Hashable, Sendable {
  /// The text says what is wrong with them.
  case undecodable(String)
}

extension Membership {
  private static let version: UInt8 = 1
  /// A list with more members than this is taken to be corrupt.
  private static let maxMembers = 1024

  /// A version byte, then for each of voters, outgoing and learners its count (2 bytes) and IDs (8 bytes each),
  /// little-endian.
  public var encoded: [UInt8] {
    var bytes: [UInt8] = [Self.version]
    for list in [voters, outgoing, learners] {
      withUnsafeBytes(of: UInt16(list.count).littleEndian) { bytes.append(contentsOf: $0) }
      for member in list {
        withUnsafeBytes(of: member.rawValue.littleEndian) { bytes.append(contentsOf: $0) }
      }
    }
    return bytes
  }

  /// Reads the bytes of `encoded`, which are also the payload of a membership's entry. It refuses `none`, which no
  /// entry holds.
  public init(decoding bytes: [UInt8]) throws(MembershipError) {
    guard bytes.first == Self.version else {
      throw .undecodable("unsupported membership format: expected version \(Self.version)")
    }
    var rest = bytes.dropFirst()
    let voters = try Self.takeList(&rest)
    let outgoing = try Self.takeList(&rest)
    let learners = try Self.takeList(&rest)
    guard rest.isEmpty else { throw .undecodable("\(rest.count) trailing bytes") }
    guard !voters.isEmpty else { throw .undecodable("no voters") }
    self.init(voters: voters, outgoing: outgoing, learners: learners)
    guard self.voters == voters, self.outgoing == outgoing, self.learners == learners else {
      throw .undecodable("member lists are unsorted, contain duplicates or overlap")
    }
  }

  private static func takeList(_ bytes: inout ArraySlice<UInt8>) throws(MembershipError) -> [MemberID] {
    let count = try takeInteger(&bytes, size: 2)
    guard count <= maxMembers else { throw .undecodable("too many members in one list: \(count)") }
    var list: [MemberID] = []
    for _ in 0..<count {
      list.append(MemberID(try takeInteger(&bytes, size: 8)))
    }
    return list
  }

  private static func takeInteger(
    _ bytes: inout ArraySlice<UInt8>, size: Int
  ) throws(MembershipError) -> UInt64 {
    guard bytes.count >= size else { throw .undecodable("unexpected end of data") }
    var value: UInt64 = 0
    for byte in bytes.prefix(size).reversed() { value = value << 8 | UInt64(byte) }
    bytes = bytes.dropFirst(size)
    return value
  }
}
