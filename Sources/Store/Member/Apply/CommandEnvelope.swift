internal import Bytes
internal import Raft

/// The payload of a command's entry: the proposing member, its request ID, and the bytes from `CommandCodec`.
package enum CommandEnvelope {
  static let version: UInt8 = 1
  package static let headerLength = 17

  /// A command that a leader is about to append.
  struct Contents {
    /// The leader's own ID for it.
    let local: RequestID
    let origin: MemberID
    let id: RequestID
    let command: SharedBytes

    var size: Int { headerLength + command.count }

    /// The keyspace copies values of up to `ByteArena.maxPackedBytes`. A longer one stays where it lies, and must not keep
    /// other entries in memory.
    fileprivate var sharesBuffer: Bool { command.count <= 1 << 10 }

    fileprivate func write(to writer: inout WireWriter) {
      writer.byte(version)
      writer.fixed(origin.rawValue)
      writer.fixed(id)
      command.withUnsafeBytes { writer.raw($0) }
    }
  }

  static func encode(origin: MemberID, id: RequestID, command: [UInt8]) -> [UInt8] {
    let contents = Contents(local: 0, origin: origin, id: id, command: SharedBytes(command))
    return WireWriter.array(count: contents.size, contents.write)
  }

  /// Encodes a batch in its order. Up to 64 short commands in a row share one buffer.
  static func proposals(of batch: [Contents]) -> [Proposal] {
    var proposals: [Proposal] = []
    proposals.reserveCapacity(batch.count)
    while proposals.count < batch.count {
      let rest = batch[proposals.count...]
      let run = rest.prefix(max(1, rest.prefix(64).prefix { $0.sharesBuffer }.count))
      let bytes = WireWriter.array(count: run.reduce(0) { $0 + $1.size }) { writer in
        for contents in run { contents.write(to: &writer) }
      }
      var start = 0
      for contents in run {
        proposals.append(
          Proposal(id: contents.local, shared: SharedBytes(bytes).part(start..<start + contents.size)))
        start += contents.size
      }
    }
    return proposals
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
