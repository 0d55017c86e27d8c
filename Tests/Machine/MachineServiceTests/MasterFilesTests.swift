import Configuration
import Foundation
import Host
import Logging
import MachineState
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
}
