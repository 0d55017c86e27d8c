internal import Glibc
internal import KubeObject
internal import Netlink

/// Sends and receives the announcements of one family on one link. No call waits.
final class AnnouncementSocket: Sendable {
  struct Binding: Hashable, Sendable {
    var linkIndex: Int32
    var family: IPAddress.Family
  }

  /// `SO_RCVBUFFORCE`. A node announces all its addresses at once.
  private static let forcedReceiveBufferOption: Int32 = 33
  private static let maxQueuedBytes: Int32 = 2 << 20
  private static let maxPacketsPerRead = 8192
  /// ARP packets whose sender is their target.
  private static let arpFilter: [SocketFilter.Instruction] = [
    .loadWord(at: 14), .copyToIndex, .loadWord(at: 24), .skipUnlessIndex(1), .accept, .drop,
  ]
  /// ICMPv6 neighbor advertisements.
  private static let ipv6Filter: [SocketFilter.Instruction] = [
    .loadByte(at: 6), .skip(3, unless: 58), .loadByte(at: 40), .skip(1, unless: 136), .accept, .drop,
  ]

  private let binding: Binding
  private let descriptor: Int32

  /// Opens the socket for the announcement's link and family.
  init(for announcement: Announcement) throws(SystemFailure) {
    // With the protocol 0 the socket receives nothing until it is bound.
    let descriptor = socket(
      AF_PACKET, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
    guard descriptor >= 0 else { throw SystemFailure("open a packet socket to announce addresses") }
    self.descriptor = descriptor
    binding = announcement.binding
    var size = Self.maxQueuedBytes
    setsockopt(
      descriptor, SOL_SOCKET, Self.forcedReceiveBufferOption, &size, socklen_t(MemoryLayout<Int32>.size))
    SocketFilter.attach(binding.family == .v4 ? Self.arpFilter : Self.ipv6Filter, to: descriptor)
    guard Self.withLinkAddress(of: announcement, { bind(descriptor, $0, $1) }) == 0 else {
      throw SystemFailure("bind a packet socket to announce addresses")
    }
  }

  deinit { close(descriptor) }

  func send(_ announcement: Announcement) throws(SystemFailure) {
    let packet = announcement.payload
    let sent = Self.withLinkAddress(of: announcement) { sendto(descriptor, packet, packet.count, 0, $0, $1) }
    guard sent == packet.count else { throw SystemFailure("announce \(announcement.address.text)") }
  }

  /// Returns the announcements that have arrived since the last call.
  func receive() -> [Announcement] {
    var announcements: [Announcement] = []
    var buffer = [UInt8](repeating: 0, count: 128)
    for _ in 0..<Self.maxPacketsPerRead {
      let count = recv(descriptor, &buffer, buffer.count, 0)
      guard count >= 0 else { break }
      let parsed = Announcement(
        payload: Array(buffer[..<count]), family: binding.family, linkIndex: binding.linkIndex)
      if let parsed { announcements.append(parsed) }
    }
    return announcements
  }

  private static func withLinkAddress<Value>(
    of announcement: Announcement, _ body: (UnsafePointer<sockaddr>?, socklen_t) -> Value
  ) -> Value {
    // Glibc's Swift module has no `sockaddr_ll`: family, protocol, link, three unused bytes, length and address.
    var bytes = UInt16(AF_PACKET).hostBytes + announcement.etherType.bigEndian.hostBytes
    bytes += announcement.linkIndex.hostBytes
    bytes += [0, 0, 0, 6]
    bytes += announcement.destination + [0, 0]
    return bytes.withUnsafeBytes {
      body($0.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t($0.count))
    }
  }
}

extension Announcement {
  var binding: AnnouncementSocket.Binding { .init(linkIndex: linkIndex, family: address.family) }
}
