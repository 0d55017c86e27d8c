internal import Netlink

/// How other processes of a node recognize a proxy that forwards in user space, and not with a table.
package enum UserspaceProxy {
  /// Marks the cluster IPs that it puts on the loopback interface.
  package static let addressOwner: UInt8 = 116

  /// Whether this network namespace has such addresses. Nil if the kernel does not tell.
  package static var isPresent: Bool? {
    (try? InterfaceAddresses().list())?.contains {
      $0.owner == addressOwner && $0.interface == InterfaceAddresses.Address.loopback
    }
  }
}
