import ArgumentParser
import HostNetworking

/// The value of `--vxlan-port`.
struct VXLANPort: ExpressibleByArgument {
  static var help: ArgumentHelp {
    ArgumentHelp(
      "UDP port of the tunnel, the same on all nodes. Defaults to \(Overlay.port).", valueName: "port")
  }

  private let number: Int

  init?(argument: String) {
    guard let number = Int(argument) else { return nil }
    self.number = number
  }

  func checked() throws -> Int {
    guard let objection = Overlay.objection(toPort: number) else { return number }
    throw ValidationError("--vxlan-port cannot be \(number): \(objection)")
  }
}
