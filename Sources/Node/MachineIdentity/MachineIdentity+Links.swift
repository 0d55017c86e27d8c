package import KubeObject
internal import Netlink

extension MachineIdentity {
  /// Says which of the node's addresses no link has, as after a new lease of DHCP. Nil also if that cannot be told.
  package static func problem(withOwn addresses: [IPAddress]) -> String? {
    guard let present = try? InterfaceAddresses().list().map(\.bytes) else { return nil }
    return addresses.first { !present.contains($0.bytes) }.map {
      "no link has the node's address \($0.text); run `tern doctor` on the machine"
    }
  }
}
