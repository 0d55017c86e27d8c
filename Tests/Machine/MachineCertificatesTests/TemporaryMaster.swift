import Foundation
import Host
import KubeObject
import Logging
import MachineState
import PKI

@testable import MachineCertificates

/// A master's files in a directory that is removed with this object.
final class TemporaryMaster {
  static let start: Int64 = 1_800_000_000

  let machine: Machine
  var settings = ClusterSettings(
    name: "test",
    masters: ["a", "b"].enumerated().map { .init(name: $1, address: IPAddress("10.0.0.\($0 + 1)")!) })

  var layout: MachineLayout { machine.layout }

  init(_ index: Int = 0) {
    let own = settings.masters[index]
    machine = Machine(
      layout: MachineLayout(root: NSTemporaryDirectory() + "tern-master-" + UUID().uuidString),
      configuration: MachineConfiguration(kind: .master, name: own.name, address: own.address),
      logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
  }

  deinit { try? FileManager.default.removeItem(atPath: layout.root) }

  func issuer(after seconds: Int64 = 0) throws -> MasterCertificates {
    try MasterCertificates(machine, settings: settings, user: .current, now: Self.start + seconds)
  }

  @discardableResult
  func ensure(after seconds: Int64 = 0) throws -> [String] {
    let issuer = try issuer(after: seconds)
    return try issuer.locked { try issuer.ensure() }
  }

  /// Returns the second master, with the first one's shared keys.
  func joined() throws -> TemporaryMaster {
    let other = TemporaryMaster(1)
    other.settings = settings
    try SharedKeys(reading: layout).write(to: other.layout)
    try other.ensure()
    return other
  }

  var cas: (files: CAFiles, applied: Int64, inherited: Int64) {
    get throws { try MasterCertificates.readCAs(layout) }
  }

  func step(_ stored: CARecord?) throws -> CASharingStep {
    try CASharingStep(stored: stored, local: cas.files, applied: cas.applied, inherited: cas.inherited)
  }

  func apply(_ record: CARecord, after seconds: Int64 = 0) throws {
    try issuer(after: seconds).apply(record, after: cas.applied)
  }

  func path(_ name: String) -> String { layout.stateDirectory + "/" + name }

  func read(_ name: String) throws -> [UInt8] { try SmallFile.read(path(name)) }

  func certificates(_ name: String) throws -> [Certificate] { try Certificate.all(pem: read(name)) }

  func remove(_ names: String...) { for name in names { unlink(path(name)) } }

  var listed: [MachineCertificate] { MachineCertificate.all(of: machine.configuration, layout) }
}
