import AddressAnnouncement
import ConnectionReset
import Glibc
package import Host
package import KubeObject
import Netlink
import RawPackets

/// The floating address on this machine's interface, and the raw sockets for it. No call waits.
package struct FloatingLink: Sendable {
  let address: IPAddress
  /// This machine's address on the same link, by which the other balancers know it.
  let own: IPAddress
  let name: String
  let tickles: TickleSocket
  let subnet: CIDR
  private let entry: InterfaceAddresses.Address
  private let announcement: Announcement
  private let socket: AnnouncementSocket

  private static let advice =
    "--floating needs CAP_NET_ADMIN and CAP_NET_RAW, which tern-balancer.service grants"

  /// Finds the interface and opens the sockets. It changes nothing, since another balancer may run on this machine.
  package init(_ address: IPAddress, interface: String?) throws(CommandFailure) {
    let links: [NetworkLink]
    let present: [InterfaceAddresses.Address]
    do { (links, present) = (try NetworkLink.list(), try InterfaceAddresses().list()) } catch {
      throw CommandFailure("cannot list this machine's addresses: \(error)")
    }
    let (link, neighbor) = try Self.place(address, on: interface, links: links, present: present)
    guard let own = IPAddress(bytes: neighbor.bytes),
      let subnet = CIDR(address: own, prefix: neighbor.prefix),
      let hardwareAddress = link.hardwareAddress
    else {
      throw CommandFailure(
        "cannot announce \(address.text) on \(link.name), which is not an Ethernet interface",
        status: .configuration)
    }
    (self.address, self.own, self.subnet, name) = (address, own, subnet, link.name)
    // With the link's prefix it would be a secondary address. systemd-networkd removes the machine's own while the link
    // has no carrier, and the kernel would then make this one the subnet's primary address, without any route.
    entry = .init(bytes: address.bytes, prefix: address.family.bits, interface: link.index)
    announcement = Announcement(
      address: address, linkIndex: Int32(link.index), hardwareAddress: hardwareAddress)
    do {
      socket = try AnnouncementSocket(for: announcement, hearsResponses: true)
      tickles = try TickleSocket(isIPv6: address.isIPv6)
    } catch {
      throw error.isDenied
        ? CommandFailure("\(error); \(Self.advice)", status: .configuration) : CommandFailure("\(error)")
    }
  }

  /// Removes the address if a killed balancer has left it, which also checks the capability to do so.
  func removeLeftover() throws(CommandFailure) {
    do { try release() } catch {
      throw CommandFailure(
        "cannot change the addresses of \(name): \(error); \(Self.advice)", status: .configuration)
    }
  }

  /// Returns the link whose subnet has the address, and this machine's own address there.
  static func place(
    _ address: IPAddress, on interface: String?, links: [NetworkLink], present: [InterfaceAddresses.Address]
  ) throws(CommandFailure) -> (NetworkLink, InterfaceAddresses.Address) {
    if present.contains(where: { $0.bytes == address.bytes && !$0.isTransient }) {
      throw CommandFailure(
        "\(address.text) is an address of this machine; give --listen an unused address of the masters' subnet",
        status: .configuration)
    }
    let candidates = present.compactMap { entry -> (NetworkLink, InterfaceAddresses.Address)? in
      guard !entry.isTransient, let ip = IPAddress(bytes: entry.bytes),
        CIDR(address: ip, prefix: entry.prefix)?.contains(address) == true,
        let link = links.first(where: { $0.index == entry.interface }), link.name == interface ?? link.name
      else { return nil }
      return (link, entry)
    }
    // The narrowest subnet, and in it the first of the addresses that do not expire.
    func rank(_ entry: InterfaceAddresses.Address) -> (Int, Int) {
      (-entry.prefix, entry.lifetime == nil ? 0 : 1)
    }
    guard let found = candidates.min(by: { rank($0.1) < rank($1.1) }) else {
      // The link may only be late, so the status lets systemd try again.
      throw CommandFailure(
        "\(address.text) is in no subnet of \(interface ?? "this machine") (compare it with `ip address`); "
          + "a floating address must be on a link that all masters share")
    }
    return found
  }

  /// The kernel removes the address after `duration`, which is rounded up to seconds.
  func hold(for duration: Duration) throws(NetlinkError) {
    var entry = entry
    let seconds = UInt32(max((duration / .seconds(1)).rounded(.up), 1))
    entry.lifetime = min(seconds, InterfaceAddresses.Address.floatingLifetime)
    try InterfaceAddresses().add(entry)
  }

  func release() throws(NetlinkError) { try InterfaceAddresses().remove(entry) }

  /// Packets may be lost anyway, so a failure, as on a link that is down, is not reported.
  func announce() {
    var current = announcement
    current.hardwareAddress = hardwareAddress
    try? socket.send(current)
  }

  /// It can change at any time, as that of a bond does when another of its links takes over.
  var hardwareAddress: [UInt8] { socket.hardwareAddress ?? announcement.hardwareAddress }

  func solicit(_ target: IPAddress) {
    try? socket.send(Solicitation(target: target, sender: own, hardwareAddress: hardwareAddress))
  }

  /// A few of the machines that the kernel remembers, such as the router and the nodes, and of the clients on the link.
  func someNeighbors(clients: [ClientTable.Client]) -> [IPAddress] {
    func sample(_ addresses: [[UInt8]]) -> [IPAddress] {
      let others = Set(addresses.compactMap { IPAddress(bytes: $0) }).subtracting([address, own])
      return Array(
        others.filter { subnet.contains($0) || ($0.isLinkLocal && $0.family == address.family) }.shuffled()
          .prefix(2))
    }
    let known = (try? NetworkLink.neighbors(on: entry.interface)) ?? []
    // Reachable neighbors are sampled separately, so that many dead entries cannot crowd them out.
    return sample(known.filter(\.isReachable).map(\.address)) + sample(known.map(\.address))
      + sample(clients.map(\.address))
  }

  /// Returns the address claims that other machines have sent since the last call.
  func receive() -> [AddressClaim] {
    let ownHardwareAddress = hardwareAddress
    return socket.receiveClaims().filter { $0.hardwareAddress != ownHardwareAddress }
  }
}
