internal import Bytes
internal import Failpoints
internal import Host
package import Raft
internal import Reconfiguration

/// Records which member a data directory belongs to, and which directory it knows for each peer.
///
/// Raft assumes that a member never forgets its votes or the entries that it acknowledged, but a member that
/// loses its directory forgets both. So each directory draws a number, its incarnation, when it is created.
/// Peers record the first incarnation that they meet under an initial ID, and refuse any other.
///
/// A new directory may vote under an initial ID only once it is admitted: so many peers have recorded it that
/// every quorum with this ID includes one of them (`admissionsNeeded`). If an earlier directory had taken
/// part in a quorum, one of those peers would have refused the new one. A record made by a directory that is
/// not a member yet does not count against a member, because it may describe another directory that was just
/// as new. Under etcd's flags, a majority of new directories may also admit each other (`Lineage`).
///
/// A directory that is refused, or that replaces corrupt data, takes an ID of its own (`MemberSlot`), under
/// which nobody has ever voted. It needs no admission. It starts without a membership, so it counts for
/// nothing until the log has made it a learner, and then a voter in its predecessor's place.
///
/// The ID of a member that was added later is given to one directory by the log instead (`JoinStep`).
///
/// Its mutating functions change only the value. Nothing may rely on a change before `update` or the consensus loop has
/// saved it.
///
/// Invariants: `memberID` is the slot's initial ID or the one that follows from `incarnation`, and never
/// changes once the directory has heard from a leader or may vote. `knownPeers` has initial IDs only.
package struct DataIdentity: Equatable, Sendable {
  /// See `ClusterID`.
  package private(set) var clusterID: UInt64
  package private(set) var slot: MemberSlot
  package private(set) var memberID: MemberID
  package private(set) var incarnation: UInt64
  package private(set) var isAdmitted: Bool
  package private(set) var knownPeers: [MemberID: UInt64]
  /// The voters with which the cluster was bootstrapped, whatever cluster.conf says later. Nil if this
  /// directory joined later or has not been admitted yet.
  package private(set) var initialVoters: [MemberID]?
  /// The member's name, if its slot does not follow from that. Only such an identity has format 3, which the
  /// previous release refuses.
  package private(set) var addedName: String?
  private let path: String

  /// Creates an identity with the slot's initial ID.
  package static func create(
    directory: String, clusterID: UInt64, memberID: MemberID, incarnation: UInt64
  ) throws -> DataIdentity {
    try DurableFile.createDirectory(directory)
    let identity = DataIdentity(
      directory: directory, clusterID: clusterID, slot: MemberSlot(initialID: memberID),
      incarnation: incarnation)
    try identity.save()
    return identity
  }

  /// Creates an identity for restored data. It is admitted at once, because nobody has voted in the new
  /// cluster.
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

  /// Replaces the directory's identity with a new one that has the same slot and an ID of its own.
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
  package static func read(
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

  /// Whether the directory uses its slot's initial ID.
  package var hasInitialID: Bool { memberID == slot.initialID }

  /// Whether it is one of the directories that bootstrap the cluster, and vouch for each other.
  package var isFounder: Bool { hasInitialID && addedName == nil }

  /// Returns how many peers must record a new directory. With n members and quorums of q, a quorum with this
  /// member includes q-1 of its n-1 peers, and any n-q+1 peers intersect every such set.
  package static func admissionsNeeded(members: Int, quorum: Int) -> Int {
    members <= 1 ? 0 : members - quorum + 1
  }

  /// Takes an ID of its own, because the peers know an earlier directory under the initial ID. It forgets the
  /// peers that it has recorded, since they may have been just as new.
  package mutating func takeOwnID() {
    precondition(!isAdmitted, "cannot change the ID of a data directory that may have voted")
    memberID = slot.id(ofDirectory: incarnation)
    knownPeers = [:]
  }

  /// Moves a directory without data to a recovered cluster, under a member ID that no cluster has seen.
  mutating func join(cluster id: UInt64) {
    clusterID = id
    incarnation &+= 1
    memberID = slot.id(ofDirectory: incarnation)
    knownPeers = [:]
  }

  /// Moves a directory without data to the slot that the member table has for it. If it `claims` the slot's
  /// initial ID, it must not be admitted before the log has given that ID to its new incarnation.
  mutating func move(to slot: MemberSlot, cluster: UInt64, claims: Bool, addedName: String?) {
    precondition(!claims || addedName != nil, "only the ID of an added member can be claimed")
    clusterID = cluster
    self.slot = slot
    self.addedName = addedName
    incarnation &+= 1
    memberID = claims ? slot.initialID : slot.id(ofDirectory: incarnation)
    isAdmitted = false
    knownPeers = [:]
  }

  /// Moves a directory with its data to a new cluster, in which it has met nobody.
  mutating func startCluster(_ id: UInt64) {
    clusterID = id
    knownPeers = [:]
  }

  /// Allows the directory to vote. It stores `initialVoters` if it bootstraps the cluster.
  package mutating func admit(initialVoters: [MemberID]) {
    guard !isAdmitted else { return }
    isAdmitted = true
    if isFounder { self.initialVoters = initialVoters.sorted() }
  }

  package enum Acquaintance: Equatable, Sendable {
    case known
    case other(known: UInt64)
  }

  /// Records the incarnation of a peer with an initial ID, if none is recorded yet or if it
  /// `overrules` the recorded one.
  package mutating func meet(
    _ peer: MemberID, incarnation: UInt64, overrules: Bool = false
  ) -> Acquaintance {
    if let known = knownPeers[peer], known == incarnation || !overrules {
      return known == incarnation ? .known : .other(known: known)
    }
    knownPeers[peer] = incarnation
    return .known
  }

  /// Forgets that this incarnation had `initialID`. It has taken an ID of its own, and will never use that
  /// one again.
  package mutating func forget(_ initialID: MemberID, incarnation: UInt64) {
    guard knownPeers[initialID] == incarnation else { return }
    knownPeers[initialID] = nil
  }

  /// Applies a change only if it can be saved.
  @discardableResult
  package mutating func update<Value>(_ change: (inout DataIdentity) -> Value) throws -> Value {
    var next = self
    let value = change(&next)
    if next != self { try next.save(replacing: self) }
    self = next
    return value
  }

  func save(replacing old: DataIdentity) throws {
    try save()
    if incarnation == old.incarnation, memberID != old.memberID { Failpoints.reach(.identityOwnIDTaken) }
    if isAdmitted, !old.isAdmitted { Failpoints.reach(.identityAdmitted) }
    if knownPeers.contains(where: { old.knownPeers[$0.key] != $0.value }) {
      Failpoints.reach(.identityPeerMet)
    }
  }

  /// A new identity with the slot's initial ID, which is not saved yet.
  init(directory: String, clusterID: UInt64, slot: MemberSlot, incarnation: UInt64) {
    self.init(
      clusterID: clusterID, slot: slot, memberID: slot.initialID, incarnation: incarnation, isAdmitted: false,
      path: Self.path(in: directory))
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

/// The identity file is intact, but has a format that this version does not know.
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
