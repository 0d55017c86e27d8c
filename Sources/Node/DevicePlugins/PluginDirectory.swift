internal import DeviceAllocation
internal import Glibc
internal import Host
internal import KubeObject

/// `device-plugins` in the kubelet's root: the sockets of the plugins and of the kubelet, and the checkpoint.
/// The checkpoint of CPUs lies beside it.
struct PluginDirectory: Sendable {
  private static let maxCheckpointBytes = 256 << 20

  let root: String

  var path: String { root + "/device-plugins" }
  var cpuFile: String { root + "/cpu_manager_state" }
  var kubeletSocket: String { path + "/kubelet.sock" }
  var checkpointFile: String { path + "/kubelet_internal_checkpoint" }

  /// Plugins take the loss of their socket as the sign to register again.
  func removeSockets() throws(FileError) {
    for name in try Directories.names(in: path) {
      let file = path + "/" + name
      if FileStatus.kind(of: file) == .socket { unlink(file) }
    }
  }

  /// A node that never had a plugin has no file either, and cannot be told from one that has lost it.
  func readCheckpoint() throws -> DeviceCheckpoint {
    guard let bytes = try SmallFile.readIfPresent(checkpointFile, limit: Self.maxCheckpointBytes) else {
      return .lost
    }
    var limits = JSONLimits.request
    limits.maxBytes = Self.maxCheckpointBytes
    guard let checkpoint = DeviceCheckpoint(try JSONValue.parse(bytes, limits: limits)) else {
      throw DeviceFailure("it has an unknown format or a wrong checksum")
    }
    return checkpoint
  }

  func readCPUs() throws -> CPUCheckpoint? {
    guard let bytes = try SmallFile.readIfPresent(cpuFile) else { return nil }
    guard let checkpoint = CPUCheckpoint(try JSONValue.parse(bytes)) else {
      throw DeviceFailure("it has an unknown format or a wrong checksum")
    }
    return checkpoint
  }

  func write(_ checkpoint: DeviceCheckpoint) throws {
    if let cpus = checkpoint.cpus {
      try SmallFile.replace(cpuFile, with: cpus.json.encodedSorted(), mode: 0o600)
    }
    try SmallFile.replace(checkpointFile, with: checkpoint.json.encodedSorted(), mode: 0o600)
  }
}
