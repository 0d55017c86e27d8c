internal import Bytes
internal import Raft

/// The payload of a command's entry: the proposing member, its request ID, and the bytes from `CommandCodec`.
package enum CommandEnvelope {
  static let version: UInt8 = 1
  package static let headerLength = 17

  static func encode(origin: MemberID, id: RequestID, command: [UInt8]) -> [UInt8] {
    encode(origin: origin, id: id, shared: SharedBytes(command))
  }

  static func encode(origin: MemberID, id: RequestID, shared command: SharedBytes) -> [UInt8] {
    WireWriter.array(count: headerLength + command.count) { writer in
      writer.byte(version)
      writer.fixed(origin.rawValue)
      writer.fixed(id)
      command.withUnsafeBytes { writer.raw($0) }
    }
  }

  /// `start` is the offset of the command in the payload.
  @inline(__always)
  static func decode(
    _ payload: SharedBytes
  ) throws(ByteReaderError) -> (origin: MemberID, id: RequestID, start: Int) {
    var reader = ByteReader(payload)
    guard try reader.fixed(UInt8.self) == version else { throw .invalid("unknown command version") }
    return (MemberID(try reader.fixed()), try reader.fixed(), reader.offset)
  }
}
