import NIOCore
import PKI
import Testing

@testable import HTTP

@Suite struct ProxyHeaderTests {
  private let key: ProxyHeader.Key
  private let sender: SocketAddress

  init() throws {
    key = ProxyHeader.Key(try PrivateKey.generateP256())
    sender = try SocketAddress(ipAddress: "192.0.2.11", port: 40000)
  }

  private func header(of client: SocketAddress) throws -> [UInt8] {
    try #require(ProxyHeader.encode(client: client, destination: client, sender: sender, key: key))
  }

  @Test(arguments: ["198.51.100.7", "2001:db8::7"])
  func `a header is read once it is complete, also by a socket for both families`(address: String) throws {
    let client = try SocketAddress(ipAddress: address, port: 51234)
    let bytes = try header(of: client)

    for count in 0..<bytes.count {
      #expect(ProxyHeader.read(Array(bytes[..<count]), from: sender) { key } == .incomplete)
    }
    for peer in [sender, try SocketAddress(ipAddress: "::ffff:192.0.2.11", port: 40000)] {
      #expect(
        ProxyHeader.read(bytes + [22], from: peer) { key } == .header(length: bytes.count, client: client))
    }
  }

  @Test func `a header that is changed, replayed or of another key names no client`() throws {
    let bytes = try header(of: SocketAddress(ipAddress: "198.51.100.7", port: 51234))
    let (otherKey, otherSender) = try (
      ProxyHeader.Key(PrivateKey.generateP256()), SocketAddress(ipAddress: "192.0.2.11", port: 40001)
    )
    let skipped = ProxyHeader.Reading.header(length: bytes.count, client: nil)

    #expect(ProxyHeader.read(bytes, from: sender) { otherKey } == skipped)
    #expect(ProxyHeader.read(bytes, from: otherSender) { key } == skipped)
    for index in [12, 13] + (16..<bytes.count) {
      var changed = bytes
      changed[index] ^= 1
      #expect(ProxyHeader.read(changed, from: sender) { key } == skipped)
    }
  }

  @Test func `a handshake is no header, and a header has a limit`() throws {
    let start = Array(try header(of: sender).prefix(14))

    #expect(ProxyHeader.read([22, 3, 1], from: sender) { key } == .absent)
    #expect(ProxyHeader.read(start + [255, 255], from: sender) { key } == .tooLong)
    #expect(ProxyHeader.read(start + [0, 0], from: sender) { key } == .header(length: 16, client: nil))
  }
}
