internal import Glibc
internal import NIOCore
internal import Netlink

/// Listens to rtnetlink for changes that may have undone ours: the kernel drops routes with the link that goes down,
/// and network managers flush addresses.
enum KernelNotices {
  /// The links, and the addresses and routes of IPv4 and IPv6.
  private static let groups = [1, 5, 7, 9, 11]

  /// Runs until it is cancelled.
  static func watch(on loop: any EventLoop, onChange: @escaping @Sendable () -> Void) async throws {
    while !Task.isCancelled {
      let (overflows, continuation) = AsyncStream.makeStream(of: Void.self)
      let monitor = try await NetlinkMonitor.start(.route, groups: groups, on: loop) { event in
        guard case .notification(let message) = event else { return continuation.finish() }
        if isRelevant(message) { onChange() }
      }
      for await _ in overflows {}
      await monitor.stop()
      onChange()
    }
  }

  /// Leaves out the link-local addresses and routes that come and go with each pod.
  private static func isRelevant(_ message: NetlinkMessage) -> Bool {
    guard message.payload.count >= 8 else { return false }
    let (newAddress, deletedAddress, newRoute, deletedRoute): (UInt16, UInt16, UInt16, UInt16) = (
      20, 21, 24, 25
    )
    let (family, addressScope, routeProtocol) = (message.payload[0], message.payload[3], message.payload[5])
    switch message.type {
    // RTM_NEWLINK and RTM_DELLINK, with the attribute IFLA_IFNAME.
    case 16, 17: return message.attributes(afterHeaderOf: 16).text(3).map(HostNetwork.isTunnel) == true
    // A master renews its floating address every second.
    case newAddress: return addressScope == 0 && InterfaceAddresses.Address(message)?.isTransient != true
    case deletedAddress: return addressScope == 0
    // IPv4 routes go silently with their link. When that is up again, the kernel (2) adds the link's own route.
    case newRoute:
      // A router advertisement (9) can tell the network of the link.
      return family == AF_INET ? routeProtocol == 2 : routeProtocol == 9 && message.payload[1] > 0
    case deletedRoute: return routeProtocol == HostNetwork.routeProtocol
    default: return false
    }
  }
}
