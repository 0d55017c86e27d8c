import Foundation
import Host
import Logging
import Raft
import Testing
import WriteAheadLog

@testable import Member

@Suite("A damaged data directory")
struct QuarantineTests {
  private let slot = MemberSlot(initialID: MemberID(0x0102_0300_0000_0004))

  private func withDirectory(_ body: (String) throws -> Void) throws {
    try withTemporaryFolder { directory in
      var identity = try DataIdentity.create(
        directory: directory, clusterID: 9, memberID: slot.initialID, incarnation: 1)
      try identity.update { $0.admit(initialVoters: [slot.initialID]) }
      for folder in ["log", "keyspace", "snapshots"] {
        try FileManager.default.createDirectory(
          atPath: "\(directory)/\(folder)", withIntermediateDirectories: false)
        try Data(folder.utf8).write(to: URL(fileURLWithPath: "\(directory)/\(folder)/file"))
      }
      try Data("1".utf8).write(to: URL(fileURLWithPath: directory + "/tern.pid"))
      try Quarantine.note("a test", in: directory)
      try body(directory)
    }
  }

  private func quarantine(_ directory: String, failingAt step: String = "") throws -> String {
    try Quarantine.quarantine(
      directory: directory, because: "a test", at: 1_769_860_800,
      moveLog: {
        if step == "log" { throw Timeout(what: "the log") }
        try Quarantine.move(directory + "/log", to: $0)
      },
      replaceIdentity: {
        if step == "identity" { throw Timeout(what: "the identity") }
        try DataIdentity.replace(
          directory: directory, clusterID: 9, memberID: slot.initialID, incarnation: 2)
      })
  }

  private func names(_ directory: String) throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: directory).sorted()
  }

  @Test("is set aside whole, and leaves a new one that founds no cluster")
  func isWhole() throws {
    try withDirectory { directory in
      let folder = try quarantine(directory)

      #expect(folder == directory + "/damaged-20260131T120000Z")
      #expect(try names(folder) == ["identity", "keyspace", "log", "snapshots"])
      #expect(try names(directory) == ["damaged-20260131T120000Z", "identity", "tern.pid"])
      let identity = try #require(try DataIdentity.read(directory: directory, clusterID: 9, slot: slot))
      #expect(!identity.hasInitialID && !identity.isAdmitted && identity.incarnation == 2)
      let old = try #require(try DataIdentity.read(directory: folder, clusterID: 9, slot: slot))
      #expect(old.hasInitialID && old.isAdmitted && old.incarnation == 1)
      try Quarantine.checkHoldsNoData(directory)
    }
  }

  @Test(
    "is still one when setting it aside was cut short, and is set aside then", arguments: ["log", "identity"])
  func isCutShort(step: String) throws {
    try withDirectory { directory in
      #expect(throws: Timeout.self) { try quarantine(directory, failingAt: step) }
      let identity = try #require(try DataIdentity.read(directory: directory, clusterID: 9, slot: slot))
      #expect(identity.isAdmitted)
      #expect(throws: RecordedCorruption.self) { try Quarantine.checkNote(in: directory) }

      _ = try quarantine(directory)
      try Quarantine.checkNote(in: directory)
      // A try that moved nothing leaves no folder.
      #expect(try names(directory).count == (step == "log" ? 3 : 4))
      try Quarantine.checkHoldsNoData(directory)
    }
  }

  @Test("is noted before anything is moved, as the identity may be what is gone")
  func isNotedFirst() throws {
    try withDirectory { directory in
      try FileManager.default.removeItem(atPath: directory + "/damage")
      try FileManager.default.removeItem(atPath: directory + "/identity")
      #expect(throws: Timeout.self) { try quarantine(directory, failingAt: "identity") }
      #expect(throws: RecordedCorruption.self) { try Quarantine.checkNote(in: directory) }
    }
  }

  @Test("is not moved where a part of it is a link to another place")
  func isElsewhere() throws {
    try withDirectory { directory in
      try Quarantine.checkMovable(directory, LostData("a test"), now: 1_769_860_800)
      try FileManager.default.moveItem(atPath: directory + "/log", toPath: directory + "/elsewhere")
      try FileManager.default.createSymbolicLink(
        atPath: directory + "/log", withDestinationPath: directory + "/elsewhere")
      #expect(throws: Unmovable.self) {
        try Quarantine.checkMovable(directory, LostData("a test"), now: 1_769_860_800)
      }
    }
  }

  @Test func `is moved despite interrupted attempts, and links among what stays`() throws {
    try withDirectory { directory in
      symlink("/elsewhere", directory + "/damaged-20250131T120000Z")
      symlink("/elsewhere", directory + "/members")
      for suffix in ["", "-2"] { mkdir(directory + "/damaged-20260131T120000Z" + suffix, 0o700) }

      #expect(throws: Never.self) {
        try Quarantine.checkMovable(directory, LostData("a test"), now: 1_769_860_800)
      }
    }
  }

  @Test("is not set aside for the third time within a day", arguments: [true, false])
  func isQuarantinedTwiceADay(hasIdentity: Bool) throws {
    try withDirectory { directory in
      if !hasIdentity { try FileManager.default.removeItem(atPath: directory + "/identity") }
      for _ in 0..<2 {
        try Quarantine.checkMovable(directory, LostData("a test"), now: 1_769_860_800 + 80_000)
        _ = try quarantine(directory)
      }
      #expect(throws: RepeatedCorruption.self) {
        try Quarantine.checkMovable(directory, LostData("a test"), now: 1_769_860_800 + 80_000)
      }
      try Quarantine.checkMovable(directory, LostData("a test"), now: 1_769_860_800 + 90_000)
    }
  }

  @Test("is not what a folder shows that is empty, as where a disk is not mounted")
  func isNotMounted() throws {
    try withDirectory { directory in
      try Quarantine.checkMounts(directory)
      try FileManager.default.removeItem(atPath: directory + "/log")
      try Quarantine.checkMounts(directory)
      try FileManager.default.createDirectory(
        atPath: directory + "/log", withIntermediateDirectories: false)
      #expect(throws: EmptyFolder.self) { try Quarantine.checkMounts(directory) }
    }
  }

  @Test("is known at the next start even when there is no room for what was wrong")
  func noSpaceForMarker() throws {
    try withDirectory { directory in
      try? FileManager.default.removeItem(atPath: directory + "/damage")
      try FileManager.default.createDirectory(
        atPath: directory + "/damage.new", withIntermediateDirectories: true)
      #expect(try Suspicion.read(in: directory) == nil)
      Quarantine.note("a page", in: directory, Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
      #expect(throws: RecordedCorruption.self) { try Quarantine.checkNote(in: directory) }
    }
  }

  @Test("is suspect as well when that can't be read")
  func unreadableSuspicion() throws {
    try withDirectory { directory in
      let path = "\(directory)/\(Suspicion.fileName)"
      try FileManager.default.createSymbolicLink(atPath: path, withDestinationPath: path)
      #expect(throws: FileError.self) { try Suspicion.read(in: directory) }
    }
  }

  @Test("is none where a disk or another program's version refuses")
  func refusals() {
    let others: [any Error] = [
      LogError.io(operation: "open", path: "x", code: 5), LogError.outOfSpace(path: "x", bytes: 1),
      LogError.inUse(path: "x"), LogError.incompatible(segment: "x", detail: "y"),
      FileError(action: "open", path: "x", errno: 13), UnknownIdentity(path: "x", version: 9),
    ]
    for error in others { #expect(!Quarantine.isCorruption(error)) }
    #expect(Quarantine.isCorruption(LogError.corrupted(segment: "x", offset: 1, detail: "y")))
    #expect(Quarantine.isCorruption(CorruptFile(path: "x")))
  }

  @Test func `is suspect if no marker can be written`() throws {
    try withTemporaryFolder { directory in
      try DurableFile.createDirectory(directory + "/damage")

      Quarantine.note("a page", in: directory, Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })

      #expect(try Suspicion.read(in: directory) == "a page")
    }
  }

  @Test func `may be missing, but a move that fails is an error`() throws {
    try withDirectory { directory in
      try Quarantine.checkMovable(directory + "/missing", LostData("a test"), now: 0)

      #expect(throws: FileError.self) { try Quarantine.move(directory + "/log", to: directory + "/keyspace") }
    }
  }

  @Test func `stays as it is if the quarantine directory cannot be created`() throws {
    try withDirectory { directory in
      let before = try names(directory)
      // The marker's path fits, and the new directory's does not. A missing permission would not stop root.
      let padded = directory + String(repeating: "/", count: Int(PATH_MAX) - 16 - directory.utf8.count)

      let error = #expect(throws: FileError.self) { try quarantine(padded) }

      #expect(error?.action == "create directory" && error?.code == ENAMETOOLONG)
      #expect(try names(directory) == before)
    }
  }

  @Test func `gets a numbered directory for each further quarantine within a second`() throws {
    try withDirectory { directory in
      let base = directory + "/damaged-20260131T120000Z"

      let folders = try (0..<3).map { _ in try quarantine(directory) }

      #expect(folders == [base, "\(base)-2", "\(base)-3"])
    }
  }
}
