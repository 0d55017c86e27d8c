package import KubeObject
internal import Netlink

extension Machine {
  /// Where the machine has its configured address.
  package struct Link: Sendable {
    package var interface: UInt32
    package var network: CIDR?
  }

  /// Returns nil if no link has the address.
  package func link() throws -> Link? {
    let address = configuration.address
    return try InterfaceAddresses().list().first { $0.bytes == address.bytes }
      .map { Link(interface: $0.interface, network: CIDR(address: address, prefix: $0.prefix)) }
  }

  /// The network of its address. Nil if no link has that.
  package var network: CIDR? { try? link()?.network }

  /// Whether a link has the configured address. In doubt it is true.
  package var hasAddress: Bool {
    do { return try link() != nil } catch { return true }
  }
}
