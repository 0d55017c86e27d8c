internal import Bytes
internal import Failpoints
internal import Host
package import Raft
internal import Reconfiguration

/// Whose data a directory holds, and which directories this member knows its peers by.
///
/// A vote is remembered on disk only; a member whose directory is gone has forgotten its votes and the entries
/// that it acknowledged. So each directory draws an incarnation when it is made, peers write down the first one
/// they meet under a initial ID, and refuse any other. A new directory votes under that ID only once so many
/// peers have written it down that every quorum this ID could ever have been part of has one of them
/// (`admissionsNeeded`): then, had there been an older directory, one of them would have refused. What a directory
/// has written down that is no member yet says nothing against one that is: it may have met another as new as itself.
///
/// One that is refused, or that is made where data was damaged, takes an ID of its own (`MemberSlot`), under which nobody
/// has ever voted. It needs no admission: it starts without a membership, and so it is heard for nothing until
/// the log itself has made it a learner, and then a voter in its predecessor's place.
///
/// The ID of a member that was added later is given to one directory by the log instead (`JoinStep`).
///
/// Invariants: `memberID` is the slot's initial ID or the one that follows from `incarnation`, and never changes
/// once the directory has heard from a leader or may vote; `knownPeers` has initial IDs only.
package struct DataIdentity: Sendable {
  /// See `ClusterID`.
  package private(set) var clusterID: UInt64
  package private(set) var slot: MemberSlot
  package private(set) var memberID: MemberID
  package private(set) var incarnation: UInt64
  package private(set) var isAdmitted: Bool
  package private(set) var knownPeers: [MemberID: UInt64]
  /// The voters that the cluster is founded with, whatever cluster.conf says later. nil: it came later, or has not
  /// been admitted yet.
  package private(set) var initialVoters: [MemberID]?
  /// The member's name, if its slot does not follow from that. Only such an identity has format 3, which the
  /// previous release refuses.
  package private(set) var addedName: String?
  private let path: String

  /// Reads the identity of the directory, or makes one there with `incarnation`, for the slot's initial ID.
  package static func openOrCreate(
    directory: String, clusterID: UInt64, memberID: MemberID, incarnation: UInt64
  ) throws -> DataIdentity {
    try read(directory: directory, clusterID: clusterID, slot: MemberSlot(initialID: memberID))
      ?? create(directory: directory, clusterID: clusterID, memberID: memberID, incarnation: incarnation)
  }

  /// Makes one for the slot's initial ID.
  static func create(
    directory: String, clusterID: UInt64, memberID: MemberID, incarnation: UInt64
  ) throws -> DataIdentity {
    try DurableFile.createDirectory(directory)
    let slot = MemberSlot(initialID: memberID)
    let identity = DataIdentity(
      clusterID: clusterID, slot: slot, memberID: memberID, incarnation: incarnation, isAdmitted: false,
      path: path(in: directory))
    try identity.save()
    return identity
  }

  /// Makes one for restored data. It is admitted at once, because nobody has voted in the new cluster.
  static func createRestored(
    directory: String, clusterID: UInt64, slot: MemberSlot, incarnation: UInt64, initialVoters: [MemberID],
    knownPeers: [MemberID: UInt64]
  ) throws {
    var identity = DataIdentity(
      clusterID: clusterID, slot: slot, memberID: slot.initialID, incarnation: incarnation, isAdmitted: true,
      path: path(in: directory))
    identity.initialVoters = initialVoters.sorted()
    identity.knownPeers = knownPeers
    try identity.save()
  }

  /// Puts the identity of a directory that takes a slot anew in the place of the one that is there.
  package static func replace(
    directory: String, clusterID: UInt64, memberID: MemberID, incarnation: UInt64
  ) throws {
    try DurableFile.createDirectory(directory)
    let slot = MemberSlot(initialID: memberID)
    try DataIdentity(
      clusterID: clusterID, slot: slot, memberID: slot.id(ofDirectory: incarnation), incarnation: incarnation,
      isAdmitted: false, path: path(in: directory)
    ).save()
  }

  /// Returns nil if there is none. Unless the directory `isTrusted`, it must be that of the member with this slot
  /// or `name`, in a cluster with the name that `clusterID` stands for.
  static func read(
    directory: String, clusterID: UInt64, slot: MemberSlot, name: String? = nil, isTrusted: Bool = false
  ) throws -> DataIdentity? {
    let path = path(in: directory)
    guard let body = try ChecksummedFile.read(path) else { return nil }
    // The process may have died between renaming the file and making that durable.
    try DurableFile.syncDirectory(of: path)
    var identity = try DataIdentity(decoding: body, slot: slot, path: path)
    if isTrusted, !identity.fitsSlot {
      // Only a directory under the initial ID needs to know the lower bits of that ID.
      identity.slot = MemberSlot(initialID: identity.memberID.placeholder)
      if !identity.fitsSlot { identity.slot = MemberSlot(initialID: identity.memberID) }
    }
    let isExpected =
      ClusterID.haveSameName(identity.clusterID, clusterID) && identity.addedName ?? name == name
    guard identity.fitsSlot, isExpected || isTrusted else {
      throw ForeignData(
        directory: directory, found: identity, clusterID: clusterID, memberID: slot.initialID)
    }
    return identity
  }

  private var fitsSlot: Bool { hasInitialID || memberID == slot.id(ofDirectory: incarnation) }

  private static func path(in directory: String) -> String { directory + "/identity" }

  /// Whether it goes by the ID that the cluster is founded with.
  package var hasInitialID: Bool { memberID == slot.initialID }

  /// Whether it is one of the directories that bootstrap the cluster, and vouch for each other.
  package var isFounder: Bool { hasInitialID && addedName == nil }

  /// Of n members with quorums of q, each quorum holds q-1 others of the n-1; n-q+1 of those meet every one.
  package static func admissionsNeeded(members: Int, quorum: Int) -> Int {
    members <= 1 ? 0 : members - quorum + 1
  }

  /// Takes an ID of its own, since its peers know an earlier directory under the founding one. Whom it has met may
  /// have been as new as it is: they are met anew.
  package mutating func takeOwnID() throws {
    precondition(!isAdmitted, "cannot change the ID of a data directory that may have voted")
    try change {
      $0.memberID = $0.slot.id(ofDirectory: $0.incarnation)
      $0.knownPeers = [:]
    }
    Failpoints.reach(.identityOwnIDTaken)
  }

  /// Moves a directory without data to a recovered cluster, under a member ID that no cluster has seen.
  mutating func join(cluster id: UInt64) throws {
    try change {
      $0.clusterID = id
      $0.incarnation &+= 1
      $0.memberID = $0.slot.id(ofDirectory: $0.incarnation)
      $0.knownPeers = [:]
    }
  }

  /// Moves a directory without data to the slot that the member table has for it. If it `claims` the slot's
  /// initial ID, it must not be admitted before the log has given that ID to its new incarnation.
  mutating func move(to slot: MemberSlot, cluster: UInt64, claims: Bool, addedName: String?) throws {
    precondition(!claims || addedName != nil, "only the ID of an added member can be claimed")
    try change {
      $0.clusterID = cluster
      $0.slot = slot
      $0.addedName = addedName
      $0.incarnation &+= 1
      $0.memberID = claims ? slot.initialID : slot.id(ofDirectory: $0.incarnation)
      $0.isAdmitted = false
      $0.knownPeers = [:]
    }
  }

  /// Moves a directory with its data to a new cluster, in which it has met nobody.
  mutating func startCluster(_ id: UInt64) throws {
    try change {
      $0.clusterID = id
      $0.knownPeers = [:]
    }
  }

  /// `initialVoters` are kept if it is a founder.
  package mutating func admit(initialVoters: [MemberID]) throws {
    guard !isAdmitted else { return }
    try change {
      $0.isAdmitted = true
      if $0.isFounder { $0.initialVoters = initialVoters.sorted() }
    }
    Failpoints.reach(.identityAdmitted)
  }

  package enum Acquaintance: Equatable, Sendable {
    case known
    case other(known: UInt64)
  }

  /// Writes `incarnation` down, durably, if `peer` is met for the first time, or if it `overrules` what was written
  /// down before; for initial IDs.
  package mutating func meet(
    _ peer: MemberID, incarnation: UInt64, overrules: Bool = false
  ) throws -> Acquaintance {
    if let known = knownPeers[peer], known == incarnation || !overrules {
      return known == incarnation ? .known : .other(known: known)
    }
    try change { $0.knownPeers[peer] = incarnation }
    Failpoints.reach(.identityPeerMet)
    return .known
  }

  /// A directory has taken an ID of its own: it will never be the one that is known as `initialID`.
  package mutating func forget(_ initialID: MemberID, incarnation: UInt64) throws {
    guard knownPeers[initialID] == incarnation else { return }
    try change { $0.knownPeers[initialID] = nil }
  }

  /// What could not be made durable has not changed.
  private mutating func change(_ body: (inout DataIdentity) -> Void) throws {
    var next = self
    body(&next)
    try next.save()
    self = next
  }

  private init(
    clusterID: UInt64, slot: MemberSlot, memberID: MemberID, incarnation: UInt64, isAdmitted: Bool,
    path: String
  ) {
    self.clusterID = clusterID
    self.slot = slot
    self.memberID = memberID
    self.incarnation = incarnation
    self.isAdmitted = isAdmitted
    knownPeers = [:]
    self.path = path
  }

  private init(decoding body: [UInt8], slot: MemberSlot, path: String) throws {
    self.slot = slot
    var reader = ByteReader(body)
    let version = try reader.fixed(UInt32.self)
    guard version == 2 || version == 3 else { throw UnknownIdentity(path: path, version: version) }
    clusterID = try reader.fixed()
    memberID = MemberID(try reader.fixed())
    incarnation = try reader.fixed()
    isAdmitted = try reader.flag()
    knownPeers = [:]
    for _ in 0..<(try reader.count(limit: 1024)) {
      let peer = MemberID(try reader.fixed())
      knownPeers[peer] = try reader.fixed(UInt64.self)
    }
    let count = try reader.count(limit: 1024)
    let initialVoters = try (0..<count).map { _ in MemberID(try reader.fixed()) }
    self.initialVoters = initialVoters.isEmpty ? nil : initialVoters
    if version == 3 {
      self.slot = MemberSlot(initialID: MemberID(try reader.fixed()))
      addedName = String(decoding: try reader.prefixed(), as: UTF8.self)
    }
    try reader.finish()
    self.path = path
  }

  private func save() throws {
    var writer = ByteWriter()
    writer.fixed(UInt32(addedName == nil ? 2 : 3))
    writer.fixed(clusterID)
    writer.fixed(memberID.rawValue)
    writer.fixed(incarnation)
    writer.flag(isAdmitted)
    writer.varint(UInt64(knownPeers.count))
    for (peer, known) in knownPeers.sorted(by: { $0.key < $1.key }) {
      writer.fixed(peer.rawValue)
      writer.fixed(known)
    }
    writer.varint(UInt64(initialVoters?.count ?? 0))
    for founder in initialVoters ?? [] { writer.fixed(founder.rawValue) }
    if let addedName {
      writer.fixed(slot.initialID.rawValue)
      writer.prefixed(addedName.utf8)
    }
    try FileError.reach(.identityBeforeReplace, "create", path)
    try ChecksummedFile.replace(path, with: writer.bytes)
    Failpoints.reach(.identityReplaced)
  }
}

/// Whole, but not this program's.
package struct UnknownIdentity: Error, CustomStringConvertible {
  let path: String
  let version: UInt32

  package var description: String {
    "\(path) has unsupported format version \(version). Use the version of Tern that wrote it."
  }
}

package struct ForeignData: Error, CustomStringConvertible {
  let directory: String
  let found: DataIdentity
  let clusterID: UInt64
  let memberID: MemberID

  package var description: String {
    """
    \(directory) contains the data of member \(found.memberID) of cluster \
    \(String(found.clusterID, radix: 16)), but this is member \(memberID) of cluster \
    \(String(clusterID, radix: 16)). Give each member its own data directory, and keep the cluster and \
    member names that the directory was created with.
    """
  }
}
