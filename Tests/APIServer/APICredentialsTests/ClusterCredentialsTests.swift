import Bytes
import Foundation
import Host
import PKI
import TLS
import Testing

@testable import APICredentials

@Suite final class ClusterCredentialsTests {
  private static let now: Int64 = 1_800_000_000
  private static let day: Int64 = 86400
  private static let frontProxyFiles = ["ca.crt", "ca.key", "client.crt", "client.key"].map {
    "front-proxy-" + $0
  }
  private let credentials = ClusterCredentials(directory: NSTemporaryDirectory() + "pki-" + UUID().uuidString)

  init() throws {
    try Directories.create(credentials.directory)
    // Generating the RSA key would be the slowest part of each test.
    try write(try PrivateKey.generateP256().pem, to: "sa.key")
    try ensure()
  }

  deinit { try? FileManager.default.removeItem(atPath: credentials.directory) }

  @discardableResult
  private func ensure(hosts: [String] = ["one.example"], afterDays days: Int64 = 0) throws -> [String] {
    try credentials.ensure(server: "https://one.example:6443", hosts: hosts, now: Self.now + days * Self.day)
  }

  private func renew(afterDays days: Int64) throws -> [String] {
    try credentials.renew(hosts: ["one.example"], now: Self.now + days * Self.day)
  }

  private func path(_ name: String) -> String { credentials.directory + "/" + name }

  private func write(_ text: String, to name: String) throws {
    try SmallFile.replace(path(name), with: Array(text.utf8))
  }

  private func certificate(_ name: String) throws -> Certificate {
    try Certificate.all(pem: SmallFile.read(path(name)))[0]
  }

  private func files() throws -> [String: String] {
    let names = try FileManager.default.contentsOfDirectory(atPath: credentials.directory)
    return Dictionary(
      uniqueKeysWithValues: names.map { ($0, (try? SmallFile.readText(path($0))) ?? "unreadable") })
  }

  private func expectFailure(afterDays days: Int64 = 330, naming cause: String) throws {
    let before = try files()
    let error = #expect(throws: (any Error).self) { try self.ensure(afterDays: days) }
    #expect("\(try #require(error))".contains(cause))
    #expect(try files() == before)
  }

  @Test func aComponentGetsAKubeconfigThatIsRenewedWhenDue() throws {
    func ensureClient(afterDays days: Int64) throws -> String {
      let client = try credentials.ensureClient(
        "scheduler", user: "system:kube-scheduler", server: "https://one.example:6443",
        now: Self.now + days * Self.day)
      return try SmallFile.readText(client.kubeconfigFile)
    }

    let first = try ensureClient(afterDays: 0)

    #expect(try certificate("scheduler.crt").subject.commonName == "system:kube-scheduler")
    #expect(try ensureClient(afterDays: 100) == first)
    #expect(try renew(afterDays: 330) == [])
    #expect(try SmallFile.readText(path("scheduler.conf")) != first)
  }

  @Test(
    arguments: ["ca.crt", "ca.key", "sa.key", "front-proxy-ca.crt", "front-proxy-ca.key"], ["", "garbage"])
  func `a corrupt file that cannot be derived stops everything`(name: String, text: String) throws {
    try write(text, to: name)

    try expectFailure(naming: name)
  }

  @Test(arguments: ["ca.crt", "ca.key", "sa.key", "apiserver.crt", "apiserver.key", "admin.crt", "admin.key"])
  func `a file that cannot be read stops everything`(name: String) throws {
    unlink(path(name))
    symlink("nowhere", path(name))

    try expectFailure(naming: "cannot read \(path(name))")
  }

  @Test(arguments: ["apiserver.crt", "admin.crt", "admin.key"])
  func `an empty certificate or key is issued at the start, but not while running`(name: String) throws {
    try write("", to: name)
    let before = try files()
    #expect(throws: CredentialsError.self) { try self.renew(afterDays: 1) }
    #expect(try files() == before)

    let warnings = try ensure()

    #expect(warnings.count == 1 && warnings[0].contains(name) && warnings[0].contains("issued again"))
    #expect(try ensure() == [])
    for file in ["admin.crt", "admin.key"] {
      #expect(try SmallFile.readText(path("admin.conf")).contains(Base64.encode(SmallFile.read(path(file)))))
    }
  }

  @Test func `an empty kubeconfig is written again`() throws {
    let before = try files()
    try write("", to: "admin.conf")

    try ensure()

    #expect(try files() == before)
  }

  @Test func `with an external CA, a corrupt key stops everything`() throws {
    unlink(path("ca.key"))
    try write("garbage", to: "admin.key")

    try expectFailure(naming: "admin.key")
  }

  @Test(arguments: ["ca.key", "apiserver.key"])
  func `a key of another certificate stops everything`(name: String) throws {
    try write(try PrivateKey.generateP256().pem, to: name)

    try expectFailure(naming: "\(name) is not the key of")
  }

  @Test func `no new CA is made while certificates of the old one exist`() throws {
    unlink(path("ca.crt"))
    try expectFailure(naming: "ca.crt is missing")

    unlink(path("ca.key"))
    try expectFailure(naming: "ca.crt is missing")
  }

  @Test func `a directory without a front proxy gets one, with a CA of its own`() throws {
    for name in Self.frontProxyFiles { unlink(path(name)) }
    #expect(try renew(afterDays: 1) == [])

    try ensure()

    let client = try certificate("front-proxy-client.crt")
    let issuers = try ["ca.crt", "front-proxy-ca.crt"].filter { try client.isIssued(by: certificate($0)) }
    #expect(issuers == ["front-proxy-ca.crt"])
  }

  @Test func `an expired CA is named`() throws {
    try expectFailure(afterDays: 3651, naming: "ca.crt expired at 2037-01-12T08:00:00Z")
  }

  @Test func `an external CA changes nothing, and what is due is reported`() throws {
    for name in ["ca.key"] + Self.frontProxyFiles { unlink(path(name)) }
    let before = try files()

    #expect(try ensure() == [])
    #expect(try ensure(afterDays: 330).count { $0.contains("expires at 2028-01-15T08:00:00Z") } == 3)
    #expect(try files() == before)
  }

  @Test(arguments: [true, false])
  func `a certificate of another CA or for another name is kept`(isOurCA: Bool) throws {
    let ca =
      isOurCA
      ? CertificateAuthority(
        certificate: try certificate("ca.crt"), key: try PrivateKey(pem: SmallFile.read(path("ca.key"))))
      : try CertificateAuthority.make(commonName: "kubernetes", notBefore: 0, notAfter: Self.now * 2)
    let template = CertificateTemplate(
      subject: DistinguishedName(commonName: isOurCA ? "custom" : "kube-apiserver"), notBefore: 0,
      notAfter: Self.now + Self.day)
    let foreign = try ca.issue(template, for: certificate("apiserver.crt").publicKey())
    try write(foreign.pem, to: "apiserver.crt")

    let warnings = try ensure()

    #expect(try certificate("apiserver.crt").der == foreign.der)
    #expect(warnings.count == 1 && warnings[0].contains("not made here"))
  }

  @Test func `a new CA is reported, and leaves the kubeconfig as it is`() throws {
    let ca = try CertificateAuthority.make(commonName: "other", notBefore: 0, notAfter: Self.now * 2)
    try write(ca.certificate.pem, to: "ca.crt")
    try write(ca.key.pem, to: "ca.key")
    let before = try files()

    let warnings = try ensure()

    #expect(warnings.count == 1 && warnings[0].contains("admin.crt was not issued by"))
    #expect(try files() == before)
  }

  @Test func `servers that share the directory keep each other's names, through renewals too`() throws {
    try ensure(hosts: ["two.example", "10.43.0.1"])
    _ = try renew(afterDays: 330)

    #expect(
      try certificate("apiserver.crt").alternativeNames
        == AlternativeNames(dns: ["one.example", "two.example"], addresses: [[10, 43, 0, 1]]))
  }

  @Test func `renewal begins 60 days before expiry, and keeps all keys`() throws {
    let before = try files()
    #expect(try renew(afterDays: 304) == [])
    #expect(try files() == before)

    #expect(try renew(afterDays: 306) == [])

    let changed = try files().filter { before[$0.key] != $0.value }.keys.sorted()
    let certificates = [
      "admin.crt", "apiserver-kubelet-client.crt", "apiserver.crt", "front-proxy-client.crt",
    ]
    #expect(changed == ["admin.conf"] + certificates)
    #expect(try certificate("apiserver.crt").notAfter == Self.now + (306 + 365) * Self.day)
  }

  @Test func `an edited kubeconfig keeps its edits, and gets the renewed certificate`() throws {
    let edited = try SmallFile.readText(path("admin.conf")) + "preferences: {}\n"
    let old = Base64.encode(try SmallFile.read(path("admin.crt")))
    try write(edited, to: "admin.conf")

    try ensure(afterDays: 330)

    let new = Base64.encode(try SmallFile.read(path("admin.crt")))
    #expect(new != old)
    #expect(try SmallFile.readText(path("admin.conf")) == edited.replacing(old, with: new))
  }

  @Test func `a missing certificate is issued at the start, but not while running`() throws {
    unlink(path("apiserver.crt"))
    let key = try files()["apiserver.key"]

    _ = try renew(afterDays: 1)
    #expect(try files()["apiserver.crt"] == nil)

    try ensure()
    #expect(try certificate("apiserver.crt").matches(host: "one.example"))
    #expect(try files()["apiserver.key"] == key)
  }

  @Test func `watched files change after two equal polls, and bad content is reported once`() throws {
    let file = path("number")
    try write("1", to: "number")
    var watched = try WatchedFiles([file]) { files in
      guard let number = Int(String(decoding: files[file] ?? [], as: UTF8.self)) else {
        throw CredentialsError("bad")
      }
      return number
    }
    func threePolls() -> [Bool?] { (0..<3).map { _ in try? watched.poll { _ in } } }

    try write("x", to: "number")
    #expect(threePolls() == [false, nil, false])
    #expect(watched.value == 1)

    try write("2", to: "number")
    #expect(threePolls() == [false, true, false])
    #expect(watched.value == 2)
  }
}
