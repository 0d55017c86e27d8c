import Bytes
import Foundation
import Host
import KubeObject
import MachineState
import SnapshotFile
import TestSupport
import Testing

@testable import BackupFile
@testable import MachineBackup

@Suite final class BackupFileTests {
  private let directory = FileManager.default.temporaryDirectory.path + "/tern-backup-\(UUID())"
  private var path: String { directory + "/backup" }
  private let manifest: BackupManifest
  /// Two pieces, of which the second is short.
  private let snapshot = [UInt8](repeating: 7, count: BackupHeader.pieceBytes) + Array("the end".utf8)

  init() throws {
    try Directories.create(directory)
    var keys: JSONValue = [:]
    for name in SharedKeys.required { keys[name] = .string(Base64.encode(Array("content of \(name)".utf8))) }
    manifest = BackupManifest(
      time: Timestamp(seconds: 1_800_000_000),
      settings: ClusterSettings(
        name: "production", masters: [.init(name: "a", address: IPAddress("10.0.0.11")!)]),
      keys: try SharedKeys(json: keys),
      arguments: [
        .apiserver: ["--audit-policy-file=/etc/audit.yaml", "--oidc-ca-file", "/etc/ca.crt", "--v=2"]
      ])
  }

  deinit { try? FileManager.default.removeItem(atPath: directory) }

  @discardableResult
  private func write(passphrase: String?) throws -> [UInt8] {
    try SmallFile.replace(directory + "/snapshot", with: snapshot)
    let file = try PartialFile(path: path)
    try BackupWriter.write(
      manifest, snapshot: SnapshotReader(path: directory + "/snapshot"), to: file,
      key: passphrase.map { BackupKey($0, cost: .init(passes: 1, memoryKiB: 8)) })
    try file.commit()
    return try SmallFile.read(path)
  }

  private func read(_ path: String, passphrase: String?) throws -> (BackupManifest, snapshot: [UInt8]) {
    var snapshot: [UInt8] = []
    let json = try BackupReader(path: path, passphrase: passphrase).read { snapshot += $0 }.manifest
    return (try BackupManifest.parse(json), snapshot)
  }

  private func problem(of bytes: [UInt8], passphrase: String?) throws -> BackupProblem? {
    try Data(bytes).write(to: URL(filePath: path))
    return #expect(throws: BackupProblem.self) { try self.read(self.path, passphrase: passphrase) }
  }

  @Test(arguments: [nil, "secret"])
  func `a backup gives back what was written`(passphrase: String?) throws {
    let bytes = try write(passphrase: passphrase)

    let (found, content) = try read(path, passphrase: passphrase)

    #expect(found == manifest)
    #expect(content == snapshot)
    #expect(bytes.prefix(2000).contains(Array("production".utf8)) == (passphrase == nil))
    #expect(bytes.suffix(100).contains(Array("the end".utf8)) == (passphrase == nil))
  }

  @Test(arguments: [nil, "secret"])
  func `damage to any part is named, and not blamed on the passphrase`(passphrase: String?) throws {
    let bytes = try write(passphrase: passphrase)

    for offset in [8, 14, 20, 30, 40, 79, 90, 5000, bytes.count - 34, bytes.count - 1] {
      var changed = bytes
      changed[offset] ^= 1
      #expect(try problem(of: changed, passphrase: passphrase) == .altered, "\(offset)")
    }
    for length in [0, 4, 79, 80, 512 + 32, bytes.count - 1] {
      #expect(try problem(of: Array(bytes.prefix(length)), passphrase: passphrase) == .truncated, "\(length)")
    }
    #expect(try problem(of: bytes + [0], passphrase: passphrase) == .altered)
  }

  @Test func `an encrypted backup that was changed is refused even with a matching checksum`() throws {
    var bytes = try write(passphrase: "secret").dropLast(BackupHeader.checksumBytes)
    bytes[5000] ^= 1
    let checksum = SnapshotChecksum()
    checksum.update(bytes)

    #expect(try problem(of: bytes + checksum.digest, passphrase: "secret") == .altered)
  }

  @Test func `the passphrase must be the file's`() throws {
    let (encrypted, plain) = (try write(passphrase: "secret"), try write(passphrase: nil))

    #expect(try problem(of: encrypted, passphrase: "Secret") == .wrongPassphrase)
    #expect(try problem(of: encrypted, passphrase: nil) == .missingPassphrase)
    #expect(try problem(of: plain, passphrase: "secret") == .needlessPassphrase)
  }

  @Test func `other files are told from a backup`() throws {
    #expect(try problem(of: [UInt8](repeating: 0, count: 8192 + 32), passphrase: nil) == .plainSnapshot)
    #expect(try problem(of: Array("kind: master\n".utf8), passphrase: nil) == .notBackup)
  }

  @Test(arguments: [
    BackupHeader(manifestBytes: 1 << 30, snapshotBytes: 1),
    BackupHeader(manifestBytes: 1, snapshotBytes: .max),
    BackupHeader(manifestBytes: 1, snapshotBytes: 1, encryption: .init(passes: 17)),
    BackupHeader(manifestBytes: 1, snapshotBytes: 1, encryption: .init(memoryKiB: 2 << 20)),
  ])
  func `a header cannot ask for unbounded memory or time`(header: BackupHeader) {
    let problem = #expect(throws: BackupProblem.self) { try BackupHeader.parse(header.encoded) }

    #expect(problem?.description.hasSuffix("is out of bounds") == true)
  }

  @Test func `a later version is named`() {
    var writer = ByteWriter()
    writer.raw(BackupHeader(manifestBytes: 1, snapshotBytes: 1).encoded.dropLast(4))
    writer.overwrite(UInt32(2), at: 8)
    writer.fixed(CRC32C.sum(writer.bytes))

    #expect(throws: BackupProblem.unknownVersion(2)) { try BackupHeader.parse(writer.bytes) }
  }

  @Test(arguments: [("plain", nil), ("encrypted", "correct horse")])
  func `the files of version 1 open`(name: String, passphrase: String?) throws {
    let fixture = Checkout.root.path + "/Tests/Compatibility/formats/backup-1/" + name

    let (found, content) = try read(fixture, passphrase: passphrase)

    #expect(found == manifest)
    #expect(content == Array("in place of a snapshot".utf8))
  }

  @Test(arguments: [
    ("resources: [{providers: [{kms : {name: a}}]}]", true),
    (#"{"resources": [{"providers": [{"identity": {}}, {"kms": {"name": "a"}}]}]}"#, true),
    ("# kms: later\nresources: [{providers: [{aesgcm: {keys: [{name: \"kms\"}]}}]}]", false), ("[", false),
  ])
  func `a KMS plugin is found by the file's meaning`(text: String, isFound: Bool) {
    #expect(BackupCreation.namesKMS(Array(text.utf8)) == isFound)
  }

  @Test func `a restore keeps or drops each of Tern's own keys by decision`() throws {
    var found: Set<String> = []
    var directories = [Checkout.root.path + "/Sources"]
    while let directory = directories.popLast() {
      for name in try Directories.names(in: directory) {
        if !name.contains(".") { directories.append(directory + "/" + name) }
        guard name.hasSuffix(".swift") else { continue }
        let bytes = try SmallFile.read(directory + "/" + name, limit: 1 << 26)
        for literal in bytes.split(separator: UInt8(ascii: "\"")) where literal.starts(with: "/tern/".utf8) {
          found.insert(String(decoding: literal, as: UTF8.self))
        }
      }
    }

    // Those under /tern/v1/ are routes.
    let others = found.filter {
      !(ClusterBackup.droppedPrefixes + ["/tern/v1/"]).contains(where: $0.hasPrefix)
    }
    #expect(others == Set(ClusterBackup.keptKeys))
  }

  @Test func `a missing encryption configuration of the owner is explained`() {
    let owned = BackupManifest(
      time: manifest.time, settings: manifest.settings, keys: manifest.keys,
      arguments: [.apiserver: ["--encryption-provider-config=\(directory)/absent.yaml"]])

    let failure = #expect(throws: CommandFailure.self) { try SnapshotCodec(owned) }

    #expect(failure?.description.contains("A backup lacks the keys") == true)
  }

  @Test func `the paths in the arguments are found`() {
    #expect(manifest.namedPaths == ["/etc/audit.yaml", "/etc/ca.crt"])
  }

  @Test func `a passphrase file loses only its last line breaks, and cannot be empty`() throws {
    try SmallFile.replace(path, with: Array(" two words \r\n".utf8))
    #expect(try Passphrase.read(from: path) == " two words ")

    try SmallFile.replace(path, with: Array("\n".utf8))
    #expect(throws: CommandFailure.self) { try Passphrase.read(from: self.path) }
  }

  @Test func `recoveries under a clock that is behind get different numbers`() {
    func number(at seconds: Int64, random: UInt16) -> Int {
      ClusterBackup.recovery(after: 1000, now: Timestamp(seconds: seconds), random: random)
    }

    #expect(number(at: 2000, random: 9) == 2000 && number(at: 1000, random: 9) == 1001)
    #expect(number(at: 5, random: 0) == 1001 && number(at: 5, random: 9) == 1010)
  }
}
