import Foundation
import Host
import KubeObject
import Logging
import MachineState
import StoreConfiguration
import Testing

@testable import MachineService

@Suite final class FileRepairTests {
  private static let good = "# Rack 4\nkind: master\nname: m1\naddress: 10.0.0.11\n"

  private let layout = MachineLayout(root: NSTemporaryDirectory() + "tern-repair-\(UUID())")
  private var machine: Machine {
    Machine(layout: layout, configuration: .firstMaster, logger: Logger(label: ""))
  }

  init() throws {
    for path in ["/etc/tern", "/var/lib/tern-node"] { try Directories.create(layout.root + path) }
    try write(Self.good, to: layout.configurationFile)
  }

  deinit { try? FileManager.default.removeItem(atPath: layout.root) }

  private func write(_ text: String, to path: String) throws {
    try SmallFile.replace(path, with: Array(text.utf8))
  }

  @Test(arguments: ["", "\0\0\0\0", "{\"name\": \"c\", \"mast"])
  func `corrupt settings return from their copy, and the other files from them`(text: String) throws {
    let files = DerivedFiles(machine: machine, user: .current)
    try MasterFiles.write(ClusterSettings(masters: 1), for: machine, as: .current)
    files.restoreCopies()
    for path in [layout.settingsFile, layout.storeConfigurationFile, layout.apiServersFile] {
      try write(text, to: path)
    }

    files.restoreCopies()

    #expect(try MasterFiles.repair(machine, as: .current) == layout.storeConfigurationFile)
    #expect(try ClusterSettings.load(layout) == ClusterSettings(masters: 1))
    #expect(try ClusterConfiguration.read(file: layout.storeConfigurationFile).founders.isEmpty)
    #expect(try MasterFiles.repair(machine, as: .current) == nil)
  }

  @Test(arguments: [
    (good + "arguments:\n  node: []\n  apiservers: [--x]\n", ":7: arguments.apiservers"),
    (good + "\nadress: 10.0.0.12\n", ":6: adress"),
    (good.replacing("10.0.0.11", with: "10.0.0"), ":4: address"),
    (good.replacing("m1", with: "m2"), ":3: name"), (good.replacing("master", with: "node"), ":2: kind"),
    (good + "arguments: [\n", "line "), ("", ": kind"),
  ])
  func `a mistake in machine.yaml is named with its line, and what last worked applies`(
    text: String, place: String
  )
    throws
  {
    try OwnerFiles.recordIfGood(machine) { _ in nil }
    try write(text, to: layout.configurationFile)

    let (configuration, mistake) = try #require(try OwnerFiles.configuration(layout))

    #expect(configuration == .firstMaster)
    #expect(
      mistake?.hasPrefix(layout.configurationFile) == true && mistake?.contains(place) == true,
      "\(mistake ?? "")")
  }

  @Test func `arguments count as good only once their role has run with them`() throws {
    var configuration = MachineConfiguration.firstMaster
    configuration.arguments[.scheduler] = ["--x"]
    let machine = Machine(layout: layout, configuration: configuration, logger: Logger(label: ""))
    var status = MachineSupervisor.Status(
      sharedFlags: [], since: Clocks.uptime - .seconds(60), hasFallenBack: true)

    try OwnerFiles.recordIfGood(machine) { _ in status }
    #expect(OwnerFiles.lastGoodConfiguration(layout) == nil)

    status.hasFallenBack = false
    try OwnerFiles.recordIfGood(machine) { _ in status }
    #expect(OwnerFiles.lastGoodConfiguration(layout) == configuration)
  }

  @Test func `an address that no link has is a mistake only while the old one is there`() {
    var new = MachineConfiguration.firstMaster
    new.address = IPAddress("10.0.0.41")!
    let old = MachineConfiguration.firstMaster.address

    let keys = [[old], [new.address], [old, new.address], []].map {
      OwnerFiles.mistake(in: new, after: .firstMaster, addresses: $0)?.key
    }

    #expect(keys == ["address", nil, nil, nil])
  }

  @Test func `a corrupt cluster.conf beside a broken store.conf gets the last good keys`() throws {
    try write("repair = 'manual'", to: layout.storeAdditionsFile)
    try MasterFiles.write(ClusterSettings(masters: 1), for: machine, as: .current)
    _ = try MasterFiles.repair(machine, as: .current)
    try write("repiar = 'manual'", to: layout.storeAdditionsFile)
    try write("", to: layout.storeConfigurationFile)

    _ = try MasterFiles.repair(machine, as: .current)

    #expect(try ClusterConfiguration.read(file: layout.storeConfigurationFile).repair == .manual)
  }

  @Test func `a move keeps the owner's comments, and reaches the copy`() throws {
    try OwnerFiles.recordIfGood(machine) { _ in nil }
    var moved = MachineConfiguration.firstMaster
    moved.address = IPAddress("10.0.0.1")!

    try OwnerFiles.writeAddresses(of: moved, layout)

    #expect(try SmallFile.readText(layout.configurationFile) == Self.good.replacing("0.11", with: "0.1"))
    #expect(OwnerFiles.lastGoodConfiguration(layout) == moved)
  }

  @Test(arguments: [
    ("repair = 'manual'\n\n[limits]\n# quota-byte\nquota-byte = 1", ":5: limits.quota-byte"),
    ("\nrepair = 'never'", ":2: repair"), ("\n\ncluster = 'other'", ":3: cluster"),
  ])
  func `what the member would refuse in store.conf is named with its line there`(text: String, place: String)
    throws
  {
    try MasterFiles.write(ClusterSettings(masters: 1), for: machine, as: .current)
    try write(text, to: layout.storeAdditionsFile)

    try MasterFiles.write(ClusterSettings(masters: 3), for: machine, as: .current)

    let mistakes = OwnerFiles.mistakes(on: machine, settings: ClusterSettings(masters: 3))
    #expect(mistakes.count == 1 && mistakes[0].hasPrefix(layout.storeAdditionsFile + place), "\(mistakes)")
    #expect(try ClusterConfiguration.read(file: layout.storeConfigurationFile).members.count == 3)
  }
}
