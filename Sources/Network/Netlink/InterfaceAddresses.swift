internal import Glibc

/// The IP addresses of this network namespace's interfaces.
package struct InterfaceAddresses {
  package struct Address: Hashable, Sendable {
    /// The index of the loopback interface in every network namespace.
    package static let loopback: UInt32 = 1

    /// The longest lifetime of a master's floating address, in seconds.
    package static let floatingLifetime: UInt32 = 3

    /// 4 or 16 bytes in network order.
    package var bytes: [UInt8]
    package var prefix: Int
    package var interface: UInt32
    /// Tells which program added the address, or is 0. Linux keeps it since 5.18.
    package var owner: UInt8
    /// The seconds until the kernel removes it, or nil if it stays. One that is added with a lifetime gets no
    /// route for its prefix, and is deprecated, so that IPv6 does not choose it as a source (RFC 6724, section 5).
    package var lifetime: UInt32?

    /// Whether it is about to expire, as a floating address always is. It does not identify the machine.
    package var isTransient: Bool { lifetime ?? .max <= Self.floatingLifetime }

    package init(bytes: [UInt8], prefix: Int, interface: UInt32, owner: UInt8 = 0) {
      self.bytes = bytes
      self.prefix = prefix
      self.interface = interface
      self.owner = owner
    }

    /// Parses an entry of a list, or a notification.
    package init?(_ message: NetlinkMessage) {
      let attributes = message.attributes(afterHeaderOf: InterfaceAddresses.headerSize)
      guard let bytes = attributes[Attribute.local] ?? attributes[Attribute.address],
        let interface = message.payload[...].hostInteger(at: 4, as: UInt32.self)
      else { return nil }
      self.init(
        bytes: Array(bytes), prefix: Int(message.payload[1]), interface: interface,
        owner: attributes[Attribute.owner]?.first ?? 0)
      let valid = attributes[Attribute.lifetimes]?.hostInteger(at: 4, as: UInt32.self)
      lifetime = valid == UInt32.max ? nil : valid
    }
  }

  private enum Request: UInt16 {
    case add = 20
    case remove = 21
    case list = 22
  }

  private enum Attribute {
    static let address: UInt16 = 1
    static let local: UInt16 = 2
    static let lifetimes: UInt16 = 6
    static let flags: UInt16 = 8
    static let owner: UInt16 = 11
  }

  private static let headerSize = 8
  private static let withoutDuplicateDetection: UInt8 = 0x2
  private static let withoutPrefixRoute: UInt32 = 0x200
  private static let hostScope: UInt8 = 254

  private let socket: NetlinkSocket

  package init() throws(NetlinkError) { socket = try NetlinkSocket(.route) }

  /// `onlyPrimary` leaves out the secondary addresses of IPv4 and the temporary ones of IPv6, which share a flag.
  package func list(onlyPrimary: Bool = false) throws(NetlinkError) -> [Address] {
    var addresses: [Address] = []
    let header = [UInt8](repeating: 0, count: Self.headerSize)
    try socket.dump(NetlinkMessage(type: Request.list.rawValue, header: header)) { message in
      guard let address = Address(message), !onlyPrimary || message.payload[2] & 1 == 0 else { return }
      addresses.append(address)
    }
    return addresses
  }

  /// The address can be used at once. It is no error if the interface already has it.
  package func add(_ address: Address) throws(NetlinkError) {
    var request = Self.request(.add, address)
    request.flags = [.create, .replace]
    request.add(Attribute.owner, [address.owner])
    if let lifetime = address.lifetime {
      // A `struct ifa_cacheinfo`: the preferred and the valid lifetime, and two time stamps.
      request.add(Attribute.lifetimes, [0, lifetime, 0, 0].flatMap(\.hostBytes))
      request.add(
        Attribute.flags, (Self.withoutPrefixRoute | UInt32(Self.withoutDuplicateDetection)).hostBytes)
    }
    try socket.perform(request)
  }

  /// It is no error if the interface does not have the address.
  package func remove(_ address: Address) throws(NetlinkError) {
    do {
      try socket.perform(Self.request(.remove, address))
    } catch {
      if error.code != EADDRNOTAVAIL { throw error }
    }
  }

  private static func request(_ request: Request, _ address: Address) -> NetlinkMessage {
    let family = UInt8(address.bytes.count == 4 ? AF_INET : AF_INET6)
    // With host scope, an address is never chosen as the source of packets that leave the machine.
    let scope = address.interface == Address.loopback ? hostScope : 0
    let header = [family, UInt8(clamping: address.prefix), withoutDuplicateDetection, scope]
    var message = NetlinkMessage(type: request.rawValue, header: header + address.interface.hostBytes)
    message.add(Attribute.local, address.bytes)
    return message
  }
}
