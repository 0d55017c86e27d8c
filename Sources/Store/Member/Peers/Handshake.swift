internal import Bytes
internal import MemberTable
package import Raft

/// The first frame of a connection, which the dialer sends.
///
/// The previous release refuses any version but 3. So a dialer offers protocol 4 inside a hello of version 3,
/// in bits of `to` that no receiver compares, and negotiation costs no round trip.
package struct Hello: Hashable, Sendable {
  package enum Purpose: UInt8, Sendable {
    case consensus = 0
    case snapshot = 1
    /// A `PeerInquiry`. The dialer only wants the response, and what it says about itself is ignored.
    case inquiry = 2
  }

  package static let version: UInt32 = 3
  package static let latestVersion: UInt32 = 4
  /// "tern" and 4.
  private static let version4Offer: UInt64 = 0x74_6572_6E04

  /// A member's state in its cluster, as far as the member knows.
  package enum MembershipState: Hashable, Sendable {
    /// Its directory is new and uses the slot's initial ID. It asks the peer to record its incarnation.
    case bootstrapping
    /// Its directory has an ID of its own, and is not a voter yet.
    case joining
    /// It is a voter in the committed membership at this index. Zero stands for the initial membership.
    case member(since: LogIndex)

    /// Whether it has the cluster's data, or was admitted to bootstrap the cluster.
    package var isMember: Bool {
      if case .member = self { true } else { false }
    }
  }

  package var version: UInt32 = Hello.version
  package var clusterID: UInt64
  package var from: MemberID
  /// The slot's initial ID where the dialer doesn't know which directory it will meet.
  package var to: MemberID
  package var membershipState: MembershipState
  /// Drawn when the data directory is created. A different one under the same ID means that votes were lost.
  package var incarnation: UInt64
  /// Identifies the dialing process, because request IDs start afresh in a new one.
  package var process: UInt64
  package var purpose: Purpose
  /// Only version 4 has it. It is for a peer that has responded in protocol 4, but may not know where the dialer is.
  package private(set) var introduction: Announcement?

  package init(
    clusterID: UInt64, from: MemberID, to: MemberID, membershipState: MembershipState, incarnation: UInt64,
    process: UInt64,
    purpose: Purpose
  ) {
    self.clusterID = clusterID
    self.from = from
    self.to = to
    self.membershipState = membershipState
    self.incarnation = incarnation
    self.process = process
    self.purpose = purpose
  }

  package var offersVersion4: Bool {
    purpose == .consensus && to.rawValue & ~MemberTable.slotMask == Self.version4Offer
  }

  package mutating func offerVersion4(introducing announcement: Announcement? = nil) {
    precondition(purpose == .consensus, "only a consensus connection negotiates its protocol")
    to = MemberID(to.rawValue & MemberTable.slotMask | Self.version4Offer)
    introduction = announcement
    version = announcement == nil ? Self.version : Self.latestVersion
  }
}

package enum Welcome: Hashable, Sendable {
  /// Carries the accepting member's ID, its state and its directory's incarnation.
  case accepted(MemberID, Hello.MembershipState, incarnation: UInt64)
  /// The dialer's data directory is not the one with which its slot was bootstrapped.
  case refusedIncarnation
  /// Another data directory has permanently replaced the dialer's.
  case refusedReplaced(by: MemberID)
  case refused(reason: String)
  /// A refusal in protocol 4, with the member table from which the dialer can tell what it has to do.
  case redirected(reason: String, TableCopy)
}

extension Hello {
  func encode(into writer: inout ByteWriter) {
    writer.fixed(UInt32(0x4E52_4554))
    writer.fixed(version)
    writer.fixed(clusterID)
    writer.fixed(from.rawValue)
    writer.fixed(to.rawValue)
    membershipState.encode(into: &writer)
    writer.fixed(incarnation)
    writer.fixed(process)
    writer.fixed(purpose.rawValue)
    introduction?.encode(into: &writer)
  }

  init(from reader: inout ByteReader) throws(ByteReaderError) {
    guard try reader.fixed(UInt32.self) == 0x4E52_4554 else { throw .invalid("not a Tern peer handshake") }
    let version: UInt32 = try reader.fixed()
    // The other fields of an unknown version cannot be parsed. The dialer gets a refusal that names the
    // version.
    let isOurs = (Hello.version...Hello.latestVersion).contains(version)
    clusterID = isOurs ? try reader.fixed() : 0
    from = MemberID(isOurs ? try reader.fixed() : 0)
    to = MemberID(isOurs ? try reader.fixed() : 0)
    membershipState = isOurs ? try MembershipState(from: &reader) : .joining
    incarnation = isOurs ? try reader.fixed() : 0
    process = isOurs ? try reader.fixed() : 0
    guard let purpose = Purpose(rawValue: isOurs ? try reader.fixed() : 0) else { throw .invalid("purpose") }
    self.purpose = purpose
    self.version = version
    if version == Hello.latestVersion { introduction = try Announcement(from: &reader) }
    if !isOurs { _ = reader.rest() }
  }
}

extension Hello.MembershipState {
  func encode(into writer: inout ByteWriter) {
    switch self {
    case .bootstrapping: writer.fixed(UInt8(0))
    case .joining: writer.fixed(UInt8(1))
    case .member(let since):
      writer.fixed(UInt8(2))
      writer.fixed(since)
    }
  }

  init(from reader: inout ByteReader) throws(ByteReaderError) {
    switch try reader.fixed(UInt8.self) {
    case 0: self = .bootstrapping
    case 1: self = .joining
    case 2: self = .member(since: try reader.fixed())
    default: throw .invalid("membership state")
    }
  }
}

extension Welcome {
  func encode(into writer: inout ByteWriter) {
    switch self {
    case .accepted(let member, let membershipState, let incarnation):
      writer.fixed(UInt8(0))
      writer.fixed(member.rawValue)
      membershipState.encode(into: &writer)
      writer.fixed(incarnation)
    case .refusedIncarnation: writer.fixed(UInt8(1))
    case .refused(let reason):
      writer.fixed(UInt8(2))
      writer.prefixed(Array(reason.utf8))
    case .refusedReplaced(let successor):
      writer.fixed(UInt8(3))
      writer.fixed(successor.rawValue)
    case .redirected(let reason, let copy):
      writer.fixed(UInt8(4))
      writer.prefixed(reason.utf8)
      copy.encode(into: &writer)
    }
  }

  init(from reader: inout ByteReader) throws(ByteReaderError) {
    switch try reader.fixed(UInt8.self) {
    case 0:
      self = .accepted(
        MemberID(try reader.fixed()), try Hello.MembershipState(from: &reader),
        incarnation: try reader.fixed())
    case 1: self = .refusedIncarnation
    case 2: self = .refused(reason: String(decoding: try reader.prefixed(), as: UTF8.self))
    case 3: self = .refusedReplaced(by: MemberID(try reader.fixed()))
    case 4:
      self = .redirected(
        reason: String(decoding: try reader.prefixed(), as: UTF8.self), try TableCopy(from: &reader))
    default: throw .invalid("welcome")
    }
  }
}
