internal import RawPackets

/// A segment that makes the client of a lost server reveal its sequence number, as CTDB's "tickle ACK" does.
///
/// A client accepts a reset only with the exact sequence number (RFC 5961, section 3), which nobody but the lost
/// server knew. But it responds to a segment with a wrong number by an ACK with the right one (RFC 9293, section
/// 3.10.7.4). If that ACK reaches a host that has the server's address and not the connection, the host responds
/// with a valid reset (section 3.10.7.1). So the address must have moved before the tickle is sent. A connection
/// whose server is alive is not harmed.
package struct TickleACK: Hashable, Sendable {
  /// Each form works where the other does not.
  package enum Form: CaseIterable, Sendable {
    /// An ACK with one byte. Linux responds to only one empty segment in 500 ms (`tcp_invalid_ratelimit`), but to
    /// all that have data. Connection tracking finds it invalid, so it does not pass NAT.
    case data
    /// A SYN-ACK, which draws a challenge ACK (RFC 5961, section 4). Linux's connection tracking lets it pass, but
    /// the limit of 500 ms applies.
    case synchronize
  }

  package var connection: TCPConnection
  package var form: Form
  /// The sequence and acknowledgment numbers. They should be random, so that a repetition misses the client's
  /// window if the first has hit it.
  package var numbers: UInt64

  package init(_ connection: TCPConnection, form: Form, numbers: UInt64) {
    self.connection = connection
    self.form = form
    self.numbers = numbers
  }

  /// The packet from the server to the client, with its IP header.
  package var packet: [UInt8] {
    let (server, client) = (connection.server, connection.client)
    let (headerLength, flags): (UInt8, UInt8) = (5 << 4, form == .data ? 0x10 : 0x12)
    var segment = IPPacket.bytes(server.port) + IPPacket.bytes(client.port) + IPPacket.bytes(numbers)
    // The window, the checksum and the urgent pointer follow the flags.
    segment += [headerLength, flags, 0xff, 0xff, 0, 0, 0, 0]
    if form == .data { segment.append(0) }
    return IPPacket.encode(.tcp, segment, from: server.address, to: client.address)
  }
}
