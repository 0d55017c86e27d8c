internal import Glibc
package import KubeObject
internal import Netlink
package import RawPackets

/// Sends and receives the announcements of one family on one link. No call waits.
package final class AnnouncementSocket: Sendable {
  package struct Binding: Hashable, Sendable {
    package var linkIndex: Int32
    package var family: IPAddress.Family
  }

  /// `SO_RCVBUFFORCE`. A node announces all its addresses at once.
  private static let forcedReceiveBufferOption: Int32 = 33
  private static let maxQueuedBytes: Int32 = 2 << 20
  private static let maxPacketsPerRead = 8192
  /// ARP packets whose sender is their target.
  private static let arpFilter: [SocketFilter.Instruction] = [
    .loadWord(at: 14), .copyToIndex, .loadWord(at: 24), .skipUnlessIndex(1), .accept, .drop,
  ]
  /// The same, and replies: the lengths of the addresses, and the operation 2.
  private static let arpResponseFilter: [SocketFilter.Instruction] =
    [.loadWord(at: 4), .skip(1, unless: 0x0604_0002), .accept] + arpFilter
  /// ICMPv6 neighbor advertisements.
  private static let ipv6Filter: [SocketFilter.Instruction] = [
    .loadByte(at: 6), .skip(3, unless: 58), .loadByte(at: 40), .skip(1, unless: 136), .accept, .drop,
  ]

  private let binding: Binding
  private let descriptor: Int32

  /// Opens the socket for the announcement's link and family. `hearsResponses` is for one that sends solicitations.
  package init(for announcement: Announcement, hearsResponses: Bool = false) throws(SystemFailure) {
    // With the protocol 0 the socket receives nothing until it is bound.
    let descriptor = socket(
      AF_PACKET, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
    guard descriptor >= 0 else { throw SystemFailure("open a packet socket to announce addresses") }
    self.descriptor = descriptor
    binding = announcement.binding
    var size = Self.maxQueuedBytes
    setsockopt(
      descriptor, SOL_SOCKET, Self.forcedReceiveBufferOption, &size, socklen_t(MemoryLayout<Int32>.size))
    let arpFilter = hearsResponses ? Self.arpResponseFilter : Self.arpFilter
    SocketFilter.attach(binding.family == .v4 ? arpFilter : Self.ipv6Filter, to: descriptor)
    guard withLinkAddress(announcement.destination, { bind(descriptor, $0, $1) }) == 0 else {
      throw SystemFailure("bind a packet socket to announce addresses")
    }
  }

  deinit { close(descriptor) }

  /// The link's hardware address at this moment, or nil if the link is gone.
  package var hardwareAddress: [UInt8]? {
    // A `sockaddr_ll`, which ends with the length of the address and eight bytes for it.
    var bytes = [UInt8](repeating: 0, count: 20)
    var size = socklen_t(bytes.count)
    let status = bytes.withUnsafeMutableBytes {
      getsockname(descriptor, $0.baseAddress?.assumingMemoryBound(to: sockaddr.self), &size)
    }
    return status == 0 && bytes[11] == 6 ? Array(bytes[12..<18]) : nil
  }

  package func send(_ announcement: Announcement) throws(SystemFailure) {
    guard transmit(announcement) else { throw SystemFailure("announce \(announcement.address.text)") }
  }

  package func send(_ solicitation: Solicitation) throws(SystemFailure) {
    guard transmit(solicitation) else { throw SystemFailure("ask who has \(solicitation.target.text)") }
  }

  /// Returns the announcements that have arrived since the last call.
  package func receive() -> [Announcement] {
    receivePayloads().compactMap {
      Announcement(payload: $0, family: binding.family, linkIndex: binding.linkIndex)
    }
  }

  /// Returns the announcements of any form and the responses that have arrived since the last call.
  package func receiveClaims() -> [AddressClaim] {
    receivePayloads().compactMap { AddressClaim(payload: $0, family: binding.family) }
  }

  private func transmit(_ packet: some LinkPacket) -> Bool {
    let payload = packet.payload
    return withLinkAddress(packet.destination) { sendto(descriptor, payload, payload.count, 0, $0, $1) }
      == payload.count
  }

  private func receivePayloads() -> [[UInt8]] {
    var payloads: [[UInt8]] = []
    var buffer = [UInt8](repeating: 0, count: 128)
    for _ in 0..<Self.maxPacketsPerRead {
      let count = recv(descriptor, &buffer, buffer.count, 0)
      guard count >= 0 else { break }
      payloads.append(Array(buffer[..<count]))
    }
    return payloads
  }

  private func withLinkAddress<Value>(
    _ destination: [UInt8], _ body: (UnsafePointer<sockaddr>?, socklen_t) -> Value
  ) -> Value {
    let etherType: UInt16 = binding.family == .v6 ? 0x86dd : 0x0806
    // Glibc's Swift module has no `sockaddr_ll`: family, protocol, link, three unused bytes, length and address.
    var bytes = UInt16(AF_PACKET).hostBytes + etherType.bigEndian.hostBytes
    bytes += binding.linkIndex.hostBytes
    bytes += [0, 0, 0, 6]
    bytes += destination + [0, 0]
    return bytes.withUnsafeBytes {
      body($0.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t($0.count))
    }
  }
}

extension Announcement {
  package var binding: AnnouncementSocket.Binding { .init(linkIndex: linkIndex, family: address.family) }
}
