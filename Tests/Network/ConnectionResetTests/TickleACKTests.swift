import ConnectionReset
import NIOCore
import RawPackets
import Testing

@Suite struct TickleACKTests {
  private func connection(from client: String, to server: String) throws -> TCPConnection? {
    let client = try #require(TCPConnection.Endpoint(try SocketAddress(ipAddress: client, port: 0x1234)))
    let server = try #require(TCPConnection.Endpoint(try SocketAddress(ipAddress: server, port: 443)))
    return TCPConnection(client: client, server: server)
  }

  @Test func `a tickle goes from the server to the client, with one byte of data`() throws {
    let connection = try #require(try connection(from: "10.0.0.2", to: "10.0.0.1"))

    let packet = TickleACK(connection, form: .data, numbers: 0x0102_0304_0506_0708).packet

    #expect(packet[..<4] == [0x45, 0, 0, 41])
    #expect(
      packet[12..<34] == [10, 0, 0, 1, 10, 0, 0, 2, 1, 187, 0x12, 0x34, 1, 2, 3, 4, 5, 6, 7, 8, 0x50, 0x10])
    #expect(IPPacket.checksum(of: Array(packet[..<20])) == 0)
    #expect(IPPacket.checksum(of: [0, 6, 0, 21] + packet[12...]) == 0)
  }

  @Test func `a SYN-ACK over IPv6 has no data and a valid checksum`() throws {
    let connection = try #require(try connection(from: "fd00::2", to: "fd00::1"))

    let packet = TickleACK(connection, form: .synchronize, numbers: 7).packet

    #expect(packet[..<8] == [0x60, 0, 0, 0, 0, 20, 6, 255])
    #expect(packet[53] == 0x12)
    #expect(IPPacket.checksum(of: [0, 6, 0, 20] + packet[8...]) == 0)
  }

  @Test func `a connection has one IP version, and a mapped address counts as IPv4`() throws {
    #expect(try connection(from: "fd00::2", to: "10.0.0.1") == nil)
    #expect(try connection(from: "::ffff:10.0.0.2", to: "10.0.0.1")?.isIPv6 == false)
    #expect(TCPConnection.Endpoint(address: [1, 2, 3], port: 1) == nil)
  }
}
