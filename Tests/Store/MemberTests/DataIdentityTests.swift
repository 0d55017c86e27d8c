import Bytes
import Foundation
import Host
import Raft
import Testing

@testable import Member

@Suite("A data directory's identity")
struct DataIdentityTests {
  private func open(_ folder: String, member: UInt64 = 1, incarnation: UInt64) throws -> DataIdentity {
    try DataIdentity.read(directory: folder, clusterID: 9, slot: MemberSlot(initialID: MemberID(member)))
      ?? DataIdentity.create(
        directory: folder, clusterID: 9, memberID: MemberID(member), incarnation: incarnation)
  }

  @Test("stays what it was when the directory was made")
  func persists() throws {
    try withTemporaryFolder { folder in
      var first = try open(folder, incarnation: 100)
      try first.update { $0.admit(initialVoters: [MemberID(1), MemberID(2)]) }
      try first.update { $0.admit(initialVoters: [MemberID(3)]) }
      #expect(try first.update { $0.meet(MemberID(2), incarnation: 7) } == .known)

      let second = try open(folder, incarnation: 200)
      #expect(second.incarnation == 100)
      #expect(second.isAdmitted)
      #expect(second.initialVoters == [MemberID(1), MemberID(2)])
      #expect(second.knownPeers == [MemberID(2): 7])
    }
  }

  @Test("refuses a peer that comes back with another directory")
  func refusesStranger() throws {
    try withTemporaryFolder { folder in
      var identity = try open(folder, incarnation: 1)
      #expect(try identity.update { $0.meet(MemberID(2), incarnation: 7) } == .known)
      #expect(try identity.update { $0.meet(MemberID(2), incarnation: 7) } == .known)
      #expect(try identity.update { $0.meet(MemberID(2), incarnation: 8) } == .other(known: 7))
    }
  }

  @Test("knows no peer that it could not write down")
  func fullDisk() throws {
    try withTemporaryFolder { folder in
      var identity = try open(folder, incarnation: 1)
      let obstacle = folder + "/identity.new"
      try FileManager.default.createDirectory(atPath: obstacle, withIntermediateDirectories: true)
      for _ in 0..<2 {
        #expect(throws: FileError.self) { try identity.update { $0.meet(MemberID(2), incarnation: 7) } }
      }
      try FileManager.default.removeItem(atPath: obstacle)
      #expect(try identity.update { $0.meet(MemberID(2), incarnation: 8) } == .known)

      try FileManager.default.createDirectory(atPath: obstacle, withIntermediateDirectories: true)
      #expect(throws: FileError.self) { try identity.update { $0.forget(MemberID(2), incarnation: 8) } }
      #expect(identity.knownPeers == [MemberID(2): 8])
      #expect(try identity.update { $0.meet(MemberID(2), incarnation: 8, overrules: true) } == .known)
    }
  }

  @Test("takes an ID of its own, which belongs to its slot and to it alone")
  func takesOwnID() throws {
    try withTemporaryFolder { folder in
      let slot = MemberSlot(initialID: MemberID(0xABCD_EF00_0000_0001))
      var identity = try open(folder, member: slot.initialID.rawValue, incarnation: 1)
      #expect(identity.hasInitialID && !identity.isAdmitted)
      try identity.update { $0.takeOwnID() }
      #expect(!identity.hasInitialID && slot.holds(identity.memberID))
      let again = try open(folder, member: slot.initialID.rawValue, incarnation: 2)
      #expect(again.memberID == identity.memberID)
      let ids = Set((0..<10_000).map { slot.id(ofDirectory: $0) })
      #expect(ids.count == 10_000 && ids.allSatisfy(slot.holds) && !ids.contains(slot.initialID))
      #expect(!slot.holds(MemberID(0xABCD_EE00_0000_0001)))
      // It never changes: data on disk carries it.
      #expect(slot.id(ofDirectory: 1_769_860_800_000_000_000) == MemberID(0xABCDEF153AF1B839))
    }
  }

  @Test("forgets a directory under its initial ID that has taken one of its own")
  func forgets() throws {
    try withTemporaryFolder { folder in
      var identity = try open(folder, incarnation: 1)
      #expect(try identity.update { $0.meet(MemberID(2), incarnation: 7) } == .known)
      try identity.update { $0.forget(MemberID(2), incarnation: 8) }
      #expect(try identity.update { $0.meet(MemberID(2), incarnation: 8) } == .other(known: 7))
      try identity.update { $0.forget(MemberID(2), incarnation: 7) }
      #expect(try identity.update { $0.meet(MemberID(2), incarnation: 8) } == .known)
    }
  }

  @Test("keeps whom it met against a newcomer, and not against a member that it is none beside")
  func isOverruled() throws {
    try withTemporaryFolder { folder in
      var identity = try open(folder, incarnation: 1)
      #expect(try identity.update { $0.meet(MemberID(2), incarnation: 7) } == .known)
      #expect(try identity.update { $0.meet(MemberID(2), incarnation: 8) } == .other(known: 7))
      #expect(try identity.update { $0.meet(MemberID(2), incarnation: 9, overrules: true) } == .known)
      #expect(try open(folder, incarnation: 2).knownPeers == [MemberID(2): 9])
      try identity.update { $0.takeOwnID() }
      #expect(try open(folder, incarnation: 2).knownPeers.isEmpty)
    }
  }

  @Test("is not another member's")
  func refusesForeignData() throws {
    try withTemporaryFolder { folder in
      _ = try open(folder, incarnation: 1)
      #expect(throws: ForeignData.self) { try open(folder, member: 2, incarnation: 1) }
    }
  }

  @Test("with a changed byte is refused, not guessed")
  func corrupt() throws {
    try withTemporaryFolder { folder in
      _ = try open(folder, incarnation: 1)
      let path = folder + "/identity"
      let whole = try Data(contentsOf: URL(fileURLWithPath: path))
      for index in whole.indices {
        var bytes = whole
        bytes[index] ^= 1
        try bytes.write(to: URL(fileURLWithPath: path))
        #expect(throws: (any Error).self) { try open(folder, incarnation: 1) }
      }
    }
  }

  @Test("is admitted by so many that every quorum it could have been part of has one of them")
  func admissions() {
    for members in 1...9 {
      let quorum = members / 2 + 1
      let needed = DataIdentity.admissionsNeeded(members: members, quorum: quorum)
      if members == 1 {
        #expect(needed == 0)
      } else {
        #expect(needed + (quorum - 1) > members - 1)
        #expect(needed <= members - 1)
      }
    }
  }

  @Test(arguments: [false, true])
  func `is read under another slot or cluster only if it is trusted`(hasOwnID: Bool) throws {
    try withTemporaryFolder { folder in
      var written = try open(folder, member: 0xABCD_EF00_0000_0001, incarnation: 1)
      if hasOwnID { try written.update { $0.takeOwnID() } }

      for (cluster, slot) in [(UInt64.max, written.slot), (9, MemberSlot(initialID: MemberID(2)))] {
        let read = try DataIdentity.read(directory: folder, clusterID: cluster, slot: slot, isTrusted: true)

        #expect(read?.memberID == written.memberID && read?.hasInitialID == !hasOwnID)
        if slot == written.slot { #expect(read?.slot == slot) }
        #expect(throws: ForeignData.self) {
          try DataIdentity.read(directory: folder, clusterID: cluster, slot: slot)
        }
      }
    }
  }

  @Test(arguments: [false, true])
  func `is no founder in the slot of an added member, and is known by its name`(claims: Bool) throws {
    try withTemporaryFolder { folder in
      var identity = try open(folder, incarnation: 1)
      let (old, new) = (identity.slot, MemberSlot(initialID: MemberID(0xABCD_EF00_0000_0001)))
      _ = try identity.update { $0.meet(MemberID(2), incarnation: 7) }

      try identity.update { $0.move(to: new, cluster: 9, claims: claims, addedName: "d") }
      try identity.update { $0.admit(initialVoters: [MemberID(2)]) }

      let read = try #require(try DataIdentity.read(directory: folder, clusterID: 9, slot: old, name: "d"))
      #expect(
        read.slot == new && read.hasInitialID == claims && read.knownPeers.isEmpty
          && read.initialVoters == nil)
      #expect(throws: ForeignData.self) {
        try DataIdentity.read(directory: folder, clusterID: 9, slot: old, name: "e")
      }
    }
  }

  @Test func `is refused with an unknown format or further bytes`() throws {
    try withTemporaryFolder { folder in
      _ = try open(folder, incarnation: 1)
      let body = try #require(try ChecksummedFile.read(folder + "/identity"))

      try ChecksummedFile.replace(folder + "/identity", with: [4] + body.dropFirst())
      #expect(throws: UnknownIdentity.self) { try open(folder, incarnation: 1) }
      try ChecksummedFile.replace(folder + "/identity", with: body + [0])
      #expect(throws: ByteReaderError.self) { try open(folder, incarnation: 1) }
    }
  }

  @Test func `never derives the ID that it replaces`() {
    // Zero is mixed to zero, which gives the lower bits of this ID.
    let id: UInt64 = 0xABCD_EF00_0000_0000

    #expect(MemberSlot(initialID: MemberID(id)).id(ofDirectory: 0) != MemberID(id))
    #expect(ClusterID.replacing(id, entropy: id) != id)
    // Members that different releases have restored must agree on it.
    #expect(ClusterID.replacing(id + 5, entropy: id + 5) == id)
  }
}
