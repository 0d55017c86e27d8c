import Foundation
import Host
import KubeClient
import KubeObject
import MachineState
import PKI
import Testing

@testable import MachineCertificates

@Suite struct MasterCertificatesTests {
  private let master = TemporaryMaster()

  private func failure(of master: TemporaryMaster) -> String {
    do { return "no failure, and \(try master.ensure())" } catch { return "\(error)" }
  }

  @Test func `a first master gets everything, and a second one its own keys under the same CAs`() throws {
    master.settings.floatingAddress = IPAddress("10.0.0.100")

    #expect(try master.ensure() == [])
    let other = try master.joined()

    #expect((master.listed + other.listed).compactMap(\.problem) == [])
    #expect(try SharedKeys(reading: other.layout) == SharedKeys(reading: master.layout))
    #expect(try master.read("cluster.key").count == 32)
    #expect(try SmallFile.readText(master.layout.encryptionFile).contains("secretbox"))
    for key in ["certs/client.key", "kubernetes/apiserver.key", "kubernetes/admin.key"] {
      #expect(try master.read(key) != other.read(key))
    }
    let hosts = try other.certificates("kubernetes/apiserver.crt")[0].alternativeNames.hosts
    #expect(Set(hosts).isSuperset(of: ["10.0.0.100", "10.0.0.2", "10.96.0.1"]))
    #expect(
      other.listed.first { $0.file.hasSuffix("kubelet-server-current.pem") }?.hosts == ["b", "10.0.0.2"])
  }

  @Test func `all certificates of two minutes are renewed after 80 seconds, and no sooner`() throws {
    master.settings.certificateLifetime = .seconds(120)
    try master.ensure()
    func expiries() -> Set<Int64> {
      Set(master.listed.filter { $0.kind != .ca }.map { ($0.expires?.seconds ?? 0) - TemporaryMaster.start })
    }

    try master.ensure(after: 79)
    #expect(expiries() == [120])
    #expect(try master.ensure(after: 80) == [])
    #expect(expiries() == [200])
    #expect(try master.ensure(after: 10_000) == [])
    #expect(expiries() == [10_120])

    master.settings.certificateLifetime = .seconds(119)
    #expect(failure(of: master).contains("must be from 2 minutes"))
  }

  @Test(arguments: [
    "certs/a.crt", "certs/a-peer.key", "kubernetes/apiserver.crt", "kubernetes/scheduler.key",
  ])
  func `a certificate or key that a crash has left empty is issued again`(name: String) throws {
    try master.ensure()
    try SmallFile.replace(master.path(name), with: [])

    try master.ensure()

    let stem = String(name.dropLast(4))
    #expect(
      try master.certificates(stem + ".crt")[0].matches(key: PrivateKey(pem: master.read(stem + ".key"))))
    #expect(master.listed.compactMap(\.problem) == [])
  }

  @Test(arguments: ["certs/ca.crt", "certs/ca.key", "kubernetes/ca.crt", "kubernetes/ca.key"])
  func `an empty CA is never made again`(name: String) throws {
    try master.ensure()
    try SmallFile.replace(master.path(name), with: [])

    #expect(failure(of: master).contains(name))
    #expect(try master.read(name) == [])
  }

  @Test func `an interrupted creation goes on with the CA that it has made`() throws {
    let blocker = master.path("kubernetes/ca.key.new")
    try Directories.create(blocker)
    #expect(failure(of: master).contains("cannot write"))
    let ca = try master.read("certs/ca.crt")
    rmdir(blocker)

    try master.ensure()

    #expect(try master.read("certs/ca.crt") == ca)
    #expect(try SharedKeys(reading: master.layout).files["encryption.yaml"] != nil)
  }

  @Test(arguments: ["data", "key", "joiner"])
  func `no CA is made on a master that belongs to a cluster`(sign: String) throws {
    let master = TemporaryMaster(sign == "joiner" ? 1 : 0)
    try Directories.create(sign == "data" ? master.path("a") : master.layout.stateDirectory)
    if sign == "key" { try SmallFile.replace(master.layout.encryptionFile, with: []) }

    #expect(failure(of: master).contains("ca.crt is missing, and a new one would not fit"))
    #expect(access(master.path("certs/ca.key"), F_OK) != 0)
  }

  @Test func `adopted masters derive one cluster key, and get along without the store's CA key`() throws {
    try master.ensure()
    let other = try master.joined()
    master.remove("cluster.key")
    other.remove("cluster.key", "certs/ca.key", "encryption.yaml")

    #expect(try master.ensure() + other.ensure() == [])

    #expect(try master.read("cluster.key") == other.read("cluster.key"))
    #expect(access(other.layout.encryptionFile, F_OK) != 0)
    #expect(
      try other.ensure(after: 300 * 86400).contains { $0.contains("until the key of their CA has arrived") })
  }
}
