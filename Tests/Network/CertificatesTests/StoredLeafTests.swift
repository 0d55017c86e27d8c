import Foundation
import Host
import PKI
import Testing

@testable import Certificates

@Suite final class StoredLeafTests {
  private static let now: Int64 = 1_800_000_000
  private static let custodies: [LeafFiles.Custody] = [.exclusive, .shared, .distributed]

  private let directory = NSTemporaryDirectory() + "tern-leaf-" + UUID().uuidString
  private let ca: CertificateAuthority
  private let policy = RenewalPolicy(.afterTwoThirds, lifetime: 3000)
  private var spec = LeafSpec(
    subject: DistinguishedName(commonName: "a"), names: AlternativeNames(hosts: ["a.example"]),
    forServer: true)

  init() throws { ca = try .make(commonName: "ca", now: Self.now) }

  deinit { try? FileManager.default.removeItem(atPath: directory) }

  private func files(_ custody: LeafFiles.Custody) -> LeafFiles {
    LeafFiles(certificate: directory + "/a.crt", key: directory + "/a.key", custody: custody)
  }

  /// Returns what the files hold afterwards.
  @discardableResult
  private func ensure(_ files: LeafFiles, issuer: LeafIssuer? = nil, after age: Int64 = 0) throws
    -> StoredLeaf
  {
    var leaf = try StoredLeaf(spec, in: files)
    try leaf.ensure(issuer: issuer ?? LeafIssuer(ca), policy: policy, now: Self.now + age)
    return try StoredLeaf(spec, in: files)
  }

  private func decision(_ leaf: StoredLeaf, issuer: LeafIssuer? = nil, after age: Int64 = 0) -> LeafDecision {
    LeafDecision(leaf, issuer: issuer ?? LeafIssuer(ca), policy: policy, now: Self.now + age)
  }

  @Test func `a CA that was made under a clock a year ahead is valid`() throws {
    let now: Int64 = 1_800_000_000

    let ahead = try CertificateAuthority.make(commonName: "ca", now: now + Validity.year).certificate

    #expect((ahead.notBefore..<ahead.notAfter).contains(now))
  }

  @Test func `the decision for each state and custody`() throws {
    let (key, other) = (
      try PrivateKey.generateP256(), try CertificateAuthority.make(commonName: "b", now: Self.now)
    )
    let ours = try ca.issue(spec.template(now: Self.now, notAfter: Self.now + 3000), for: key.publicKey)
    func decisions(
      _ chain: LeafFiles.Content<[Certificate]>, _ key: LeafFiles.Content<PrivateKey>,
      issuer: LeafIssuer? = nil,
      after age: Int64 = 0
    ) -> [LeafDecision] {
      Self.custodies.map {
        decision(StoredLeaf(spec, in: files($0), chain: chain, key: key), issuer: issuer, after: age)
      }
    }
    func all(_ decision: LeafDecision) -> [LeafDecision] { [decision, decision, decision] }
    let external = LeafIssuer(nil, trusted: [ca.certificate])
    let corrupt = LeafDecision.Reason.corrupt(problem: "empty")

    #expect(decisions(.valid([ours]), .valid(key), after: 1999) == all(.keep))
    #expect(decisions(.valid([ours]), .valid(key), after: 2000) == all(.issue(.due)))
    #expect(decisions(.valid([ours]), .valid(key), issuer: external) == all(.keep))
    #expect(decisions(.valid([ours]), .valid(key), issuer: external, after: 2000) == all(.needsCAKey(.due)))
    #expect(decisions(.missing, .valid(key)) == all(.issue(.missing)))
    #expect(decisions(.corrupt([], problem: "empty"), .valid(key)) == all(.issue(corrupt)))
    #expect(decisions(.valid([ours]), .valid(other.key)) == all(.issue(.keyMismatch)))
    #expect(decisions(.valid([ours]), .missing) == [.issue(.keyMissing), .issue(.keyMissing), .keep])
    #expect(
      decisions(.valid([ours]), .valid(key), issuer: LeafIssuer(other, trusted: [ca.certificate]))
        == all(.issue(.otherCA)))
    #expect(
      decisions(.valid([ours]), .valid(key), issuer: LeafIssuer(other))
        == [.issue(.otherCA), .foreign(nil), .foreign(nil)])
    #expect(
      decisions(.valid([ours]), .corrupt([], problem: "empty"), issuer: LeafIssuer(other))
        == [.issue(corrupt), .foreign(corrupt), .foreign(corrupt)])

    spec.subject = DistinguishedName(commonName: "renamed")
    #expect(decisions(.valid([ours]), .valid(key)) == [.issue(.otherSubject), .foreign(nil), .keep])
    spec = LeafSpec(subject: ours.subject, names: AlternativeNames(hosts: ["a.example", "::1"]))
    #expect(decisions(.valid([ours]), .valid(key)) == all(.issue(.lacksHosts(["::1"]))))
  }

  @Test(arguments: custodies)
  func `a renewal keeps the key, and the names that others may have added`(custody: LeafFiles.Custody) throws
  {
    let first = try ensure(files(custody))
    spec.names = AlternativeNames(hosts: ["b.example"])

    let second = try ensure(files(custody), after: 10)

    #expect(second.key?.der == first.key?.der && decision(second, after: 10) == .keep)
    #expect(second.certificate?.notBefore == Self.now + 10 - Validity.backdating)
    #expect(
      second.certificate?.alternativeNames.dns
        == (custody == .exclusive ? ["b.example"] : ["a.example", "b.example"]))
  }

  @Test func `a combined file gets a new key each time, and only its owner can read it`() throws {
    let files = LeafFiles(combined: directory + "/a.pem")
    let first = try ensure(files, issuer: .selfSigned)

    #expect(try ensure(files, issuer: .selfSigned, after: 1999).key?.der == first.key?.der)
    let second = try ensure(files, issuer: .selfSigned, after: 2000)
    #expect(second.key?.der != first.key?.der && decision(second, issuer: .selfSigned, after: 2000) == .keep)
    #expect(try FileManager.default.attributesOfItem(atPath: files.key)[.posixPermissions] as? Int == 0o600)
  }

  @Test(arguments: custodies, ["a.crt", "a.key"])
  func `a corrupt file is issued again, and an operator keeps its bytes`(
    custody: LeafFiles.Custody, name: String
  ) throws {
    let first = try ensure(files(custody))
    try SmallFile.replace(directory + "/" + name, with: [0, 0])

    let second = try ensure(files(custody))

    #expect(decision(second) == .keep)
    #expect((second.key?.der == first.key?.der) == (name == "a.crt" && custody != .distributed))
    #expect(
      try SmallFile.readIfPresent("\(directory)/\(name).corrupt") == (custody == .exclusive ? nil : [0, 0]))
  }

  @Test(arguments: custodies, ["a.crt", "a.key"])
  func `the replacement of an empty key goes on after a failed write`(
    custody: LeafFiles.Custody, name: String
  ) throws {
    try ensure(files(custody))
    try SmallFile.replace(directory + "/a.key", with: [])
    let blocker = "\(directory)/\(name).new"
    try Directories.create(blocker)
    #expect(throws: FileError.self) { try self.ensure(self.files(custody)) }
    #expect(try !StoredLeaf(spec, in: files(custody)).hasMismatchedKey)
    rmdir(blocker)

    #expect(try decision(ensure(files(custody))) == .keep)
  }

  @Test func `an encrypted key is not taken for a corrupt one`() throws {
    try ensure(files(.shared))
    try SmallFile.replace(directory + "/a.key", with: Array(PEM.encode("ENCRYPTED PRIVATE KEY", [1]).utf8))

    let error = #expect(throws: CommandFailure.self) { try self.ensure(self.files(.shared)) }

    #expect(error?.description.contains("a.key: the private key is encrypted") == true)
  }

  @Test func `a certificate is renewed for a key that was moved away, and a revoked one is not`() throws {
    let first = try #require(ensure(files(.distributed)).certificate)
    unlink(directory + "/a.key")

    let renewed = try ensure(files(.distributed), after: 2000)
    let second = try #require(renewed.certificate)
    var issuer = LeafIssuer(ca)
    issuer.revoked.insert(second)
    let third = try ensure(files(.distributed), issuer: issuer, after: 2000)

    #expect(
      renewed.key == nil && second.der != first.der
        && second.subjectPublicKeyInfo == first.subjectPublicKeyInfo)
    #expect(third.key != nil && third.certificate?.subjectPublicKeyInfo != first.subjectPublicKeyInfo)
  }
}
