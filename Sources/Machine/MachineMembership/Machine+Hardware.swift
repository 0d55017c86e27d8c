internal import Host
package import MachineState

/// A clone that has kept its original's address cannot ask for that original. But a hypervisor gives it another UUID, or
/// its owner another machine ID. A disk in a new computer looks the same, so this never keeps a machine from serving.
extension Machine {
  private static let identifierFiles = [HostIdentifierFile.systemUUID, HostIdentifierFile.machineID]

  private var hardwareFile: String { layout.lastGoodDirectory + "/hardware" }
  private var recordedHardware: [UInt8] { (try? SmallFile.read(hardwareFile)) ?? [] }
  private static var hardware: [UInt8] { identifierFiles.flatMap { (try? SmallFile.read($0)) ?? [] } }

  /// Whether the service has first run under other identifiers.
  package var isOnOtherHardware: Bool { ![[], Self.hardware].contains(recordedHardware) }

  package func recordHardware(replacing: Bool = false) throws {
    guard replacing || recordedHardware.isEmpty else { return }
    try DurableFile.createDirectory(layout.lastGoodDirectory)
    try SmallFile.replace(hardwareFile, with: Self.hardware, mode: 0o600)
  }
}
