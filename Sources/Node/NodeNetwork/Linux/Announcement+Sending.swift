internal import Glibc
internal import KubeObject

extension Announcement {
  func send() throws(SystemFailure) {
    // With the protocol 0 the socket receives nothing.
    let type = Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue)
    let descriptor = socket(AF_PACKET, type, 0)
    guard descriptor >= 0 else { throw SystemFailure("open a packet socket to announce \(address.text)") }
    defer { close(descriptor) }
    // Glibc's Swift module has no `sockaddr_ll`: family, protocol, link, three unused bytes, length and address.
    var target = sockaddr_storage()
    let packet = payload
    let sent = withUnsafeMutableBytes(of: &target) { bytes in
      bytes.storeBytes(of: UInt16(AF_PACKET), as: UInt16.self)
      bytes.storeBytes(of: etherType.bigEndian, toByteOffset: 2, as: UInt16.self)
      bytes.storeBytes(of: linkIndex, toByteOffset: 4, as: Int32.self)
      bytes[11] = UInt8(destination.count)
      for (offset, byte) in destination.enumerated() { bytes[12 + offset] = byte }
      return sendto(
        descriptor, packet, packet.count, 0, bytes.assumingMemoryBound(to: sockaddr.self).baseAddress, 20)
    }
    guard sent == packet.count else { throw SystemFailure("announce \(address.text)") }
  }
}
