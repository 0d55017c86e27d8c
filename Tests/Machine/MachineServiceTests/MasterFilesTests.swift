import Foundation
import Host
import Logging
import MachineState
import StoreConfiguration
import Testing

@testable import MachineService

@Suite final class MasterFilesTests {
  private let layout = MachineLayout(root: NSTemporaryDirectory() + "tern-files-\(UUID())")
  private var machine: Machine {
    Machine(layout: layout, configuration: .firstMaster, logger: Logger(label: ""))
  }

  init() throws {
    for path in ["/etc/tern", "/var/lib"] { try Directories.create(layout.root + path) }
  }

  deinit { try? FileManager.default.removeItem(atPath: layout.root) }

  private func write(masters: Int) throws -> ClusterConfiguration {
    try MasterFiles.write(ClusterSettings(masters: masters), for: machine, as: .current)
    return try ClusterConfiguration.read(file: layout.storeConfigurationFile)
  }

  @Test func `the first master starts a cluster, also when its files are written again`() throws {
    for _ in 0..<2 { #expect(try write(masters: 1).founders.map(\.name) == ["m1"]) }

    #expect(try ClusterSettings.load(layout) == ClusterSettings(masters: 1))
  }

  @Test func `a master that has had company never starts a cluster`() throws {
    let three = try write(masters: 3)
    #expect(three.members.count == 3 && three.founders.isEmpty)
    #expect(
      try SmallFile.readText(layout.apiServersFile) == "10.0.0.11:6443\n10.0.0.12:6443\n10.0.0.13:6443\n")

    #expect(try write(masters: 1).founders.isEmpty)
  }

  @Test func `a single master never starts a second cluster once the service has seen the first`() throws {
    _ = try write(masters: 1)

    try MasterFiles.write(ClusterSettings(masters: 1), for: machine, as: .current) { _ in false }

    #expect(try write(masters: 1).founders.isEmpty)
  }

  @Test func `the owner's keys are added, and the owner's snapshots replace the generated ones`() throws {
    #expect(try write(masters: 1).snapshots?.directory == layout.snapshotDirectory)
    let additions = "repair = \"manual\"\n[ snapshots ]\ndirectory = \"/mnt/b\"\ninterval = \"1d\"\nkeep = 3"
    try SmallFile.replace(layout.storeAdditionsFile, with: Array(additions.utf8))

    let configuration = try write(masters: 1)

    #expect(configuration.repair == .manual && configuration.snapshots?.directory == "/mnt/b")
    #expect(configuration.tls.peer != nil)
  }

  private func setAdditions(_ text: String) throws {
    try SmallFile.replace(layout.storeAdditionsFile, with: Array(text.utf8))
  }

  /// Earlier releases decide by the end of a member's line whether it may start a cluster.
  @Test func `the text is that of earlier releases`() {
    let file = StoreConfigurationText(settings: .init(masters: 1), layout: MachineLayout(), bootstraps: false)

    #expect(
      file.text == """
        # Generated from the cluster's settings. Put other keys into /etc/tern/store.conf.
        cluster = "c"
        data-dir = "/var/lib/tern"
        members = [
          { name = "m1", client = "10.0.0.11:2379", peer = "10.0.0.11:2380", metrics = "10.0.0.11:2381", \
        initial-cluster-state = "existing" },
        ]
        [tls]
        directory = "/var/lib/tern/certs"
        [snapshots]
        directory = "/var/lib/tern/snapshots"
        interval = "1h"
        keep = 12

        """)
  }

  @Test(arguments: [
    "", "members = [", "members = []", "[[members]]\nname = 'm1'\ninitial-cluster-state = 'existing'",
    "members = [{ name = 'm1' }, { name = 'm2' }]", "members = [{ initial-cluster-state = 'other' }]",
  ])
  func `a file in doubt starts no cluster`(text: String) throws {
    try Directories.create(layout.stateDirectory)
    try SmallFile.replace(layout.storeConfigurationFile, with: Array(text.utf8))

    #expect(try write(masters: 1).founders.isEmpty)
  }

  @Test func `a first start that store.conf has prevented can be repeated`() throws {
    try setAdditions("unknown = 1")
    #expect(throws: CommandFailure.self) { try self.write(masters: 1) }

    try setAdditions("")

    #expect(try write(masters: 1).founders.count == 1)
  }

  @Test func `a subsection keeps the generated section, and a section replaces it`() throws {
    try setAdditions("[tls.peer]\ncheck-address = false")
    let kept = try write(masters: 1).tls
    #expect(kept.peer?.checksClientAddress == false && kept.client != nil)

    try setAdditions("[tls]\n[tls.peer]\ncert-file = '/a'\nkey-file = '/b'")
    #expect(try write(masters: 1).tls.client == nil)
  }

  @Test func `any string survives the merge`() throws {
    try setAdditions(#"gateway.allowed-hosts = ["a\"\\é\n[x]\u007f", 'b\']"#)

    #expect(try write(masters: 1).gateway.allowedHosts == ["a\"\\é\n[x]\u{7F}", "b\\"])
  }

  @Test(arguments: ["[limits", "cluster = 'other'", "keep = 1.5"])
  func `a broken store.conf is named, and does not hold back a master that has its files`(text: String) throws
  {
    try setAdditions(text)
    let failure = #expect(throws: CommandFailure.self) { try self.write(masters: 1) }
    #expect(failure?.description.hasPrefix(layout.storeAdditionsFile) == true)

    try setAdditions("repair = 'manual'")
    _ = try write(masters: 1)
    try setAdditions(text)
    let configuration = try write(masters: 3)

    #expect(configuration.members.count == 3 && configuration.repair == .manual && configuration.name == "c")
  }
}
