import BackupFile
import Foundation
import Host
import Keyspace
import ObjectStorage
import TestSupport
import Testing

@testable import Archive

@Suite struct ArchiveFormatTests {
  private let folder = Checkout.root.path + "/Tests/Compatibility/formats/archive-1/"
  private let name = "1800000000000-1800000002500-7-8.changes"
  private let key = BackupKey(passphrase: "correct horse")

  private func segment() throws -> ChangeSegment {
    try .parse(key.open(SmallFile.read(folder + name), label: name))
  }

  @Test func `a segment of version 1 opens, but only under its own name`() throws {
    let segment = try segment()

    #expect(segment.marks.map(\.revision) == [7, 8] && segment.leases == [9: 600])
    #expect(try ChangeSegment.parse(segment.encoded) == segment)
    #expect(throws: BackupProblem.self) {
      try key.open(SmallFile.read(folder + name), label: "1-2-7-8.changes")
    }
  }

  @Test func `the records of version 1 open`() throws {
    let status = try SmallFile.read(folder + "status")
    let schedule = try BackupKey(secret: [1, 2, 3]).open(
      SmallFile.read(folder + "schedule"), label: "/tern/archive/schedule")
    var location = StorageLocation(url: "s3://b/p")
    (location.endpoint, location.region, location.caBundle) = ("https://s3.example", "r", "PEM")
    location.credentials = S3Credentials(
      file: "AWS_ACCESS_KEY_ID=a\nAWS_SECRET_ACCESS_KEY=s\nAWS_SESSION_TOKEN=t")
    var settings = ArchiveSettings(location: location, passphrase: "correct horse")
    settings.flushSeconds = 5

    #expect(ArchiveStatus(parsing: status).encoded == status)
    #expect(
      try ArchiveLineage.parse(SmallFile.read(folder + "lineage"))
        == .init(origin: "the-origin", clusterID: 1, timeline: 1_800_000_000_000))
    #expect(try JSONDecoder().decode(ArchiveSettings.self, from: Data(schedule)) == settings)
  }

  @Test func `a status that names its verified backup opens`() throws {
    let stored = try SmallFile.read(folder + "status-verified")

    let status = ArchiveStatus(parsing: stored)

    #expect(status.verified == "1800000000000-1800000000000-6-6.backup" && status.encoded == stored)
  }

  @Test(arguments: [
    ("the-origin", "correct horse", nil), ("other", "correct horse", "another cluster"),
    ("the-origin", "wrong", "another passphrase"),
  ])
  func `an archive takes only its own cluster and passphrase`(
    origin: String, passphrase: String, refusal: String?
  ) async throws {
    let archive = try ArchiveStore(
      .init(location: StorageLocation(url: "file://" + folder), passphrase: passphrase))

    do {
      try await archive.claim(for: origin, through: "")
      #expect(refusal == nil)
    } catch {
      #expect("\(error)".contains(try #require(refusal)))
    }
  }

  @Test func `the changes of another history are refused`() throws {
    let directory = FileManager.default.temporaryDirectory.path + "/tern-replay-\(UUID())"
    try Directories.create(directory)
    defer { try? FileManager.default.removeItem(atPath: directory) }
    var replay = try ChangeReplay(directory: directory)
    try replay.store.write { $0.setPosition(StorePosition(revision: 6)) }

    #expect(throws: CommandFailure.self) { try replay.apply(segment(), through: 8, compactingTo: 8) }
  }

  @Test func `a segment keeps its provenance, and one of a later version is refused`() throws {
    let provenance = SegmentProvenance(
      previous: HistoryPoint(revision: 3, anchor: 2, digest: 1), term: 4, keepSeconds: 5,
      hashes: [.init(revision: 8, compactRevision: 7, value: 6)])
    let segment = ChangeSegment(manifest: [9], responses: [10], provenance: provenance)

    #expect(try ChangeSegment.parse(segment.encoded) == segment)
    #expect(throws: BackupProblem.self) { try ChangeSegment.parse([2] + segment.encoded.dropFirst()) }
  }

  @Test(arguments: [
    ("o 1", false), ("o 1 -1", false), ("o 1 \(1 << 62)", false), ("o 1 \(1 << 62 - 1) more", true),
  ])
  func `a lineage needs a timeline with room for later ones`(text: String, isValid: Bool) {
    #expect((ArchiveLineage.parse(Array(text.utf8)) != nil) == isValid)
  }

  @Test func `a new timeline has a higher number, whatever the clock shows`() {
    let lineage = ArchiveLineage(origin: "o", clusterID: 1, timeline: 5000)

    let numbers = [4, 5, 6].map { lineage.branched(clusterID: 2, at: moment($0), random: 0).timeline }

    #expect(numbers == [5001, 5001, 6000])
  }
}
