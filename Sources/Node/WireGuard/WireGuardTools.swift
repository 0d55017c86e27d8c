internal import Glibc
package import Programs

/// The programs that make and configure a WireGuard device. `wg` serves the kernel's and wireguard-go's alike.
package enum WireGuardTools {
  package static let userspace = Program("wireguard-go")
  private static let wg = Program("wg")
  /// wireguard-go may hang, which must not hold up the rest of the node's network for long.
  private static let timeout = Duration.seconds(5)

  package static var hasDevice: Bool { if_nametoindex(PodEncryption.device) != 0 }

  /// Why this machine cannot have a device, and on a second line the cure. Nil if it can. It loads no module.
  package static func lack() async -> String? {
    guard isInstalled else { return lackOfTool }
    if userspace.path != nil || access("/sys/module/wireguard", F_OK) == 0 { return nil }
    return (try? await Program("modprobe").run(["--dry-run", "wireguard"])) == nil ? lackOfDevice : nil
  }

  package static let lackOfTool = "`wg` is not installed\nInstall the package wireguard-tools there."
  package static let lackOfDevice =
    "the kernel has no WireGuard, and wireguard-go is not installed\n"
    + "Install the package wireguard-go there, or a kernel with the module wireguard."

  package static var isInstalled: Bool { wg.path != nil }

  package static func status() async throws(Program.Failure) -> DeviceStatus {
    DeviceStatus(dump: try await wg.run(["show", PodEncryption.device, "dump"], timeout: timeout))
  }

  /// The text may have the private key, so it goes through a pipe. Peers that it does not name stay as they are.
  package static func add(configuration: String) async throws(Program.Failure) {
    try await wg.run(
      ["addconf", PodEncryption.device, "/dev/stdin"], input: Array(configuration.utf8), timeout: timeout)
  }

  package static func remove(peers keys: [String]) async throws(Program.Failure) {
    try await wg.run(
      ["set", PodEncryption.device] + keys.flatMap { ["peer", $0, "remove"] }, timeout: timeout)
  }
}
