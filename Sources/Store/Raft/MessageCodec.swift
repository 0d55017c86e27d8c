package import Bytes

/// A peer's bytes are not a valid message.
public enum MessageCodecError: Error, Hashable, Sendable {
  /// The text says what is wrong with them.
  case malformed(String)
}

extension Message {
  /// The bytes to send. They have neither a length nor a checksum, so the transport must deliver them whole and intact.
  /// Later releases decode them too.
  public var encoded: [UInt8] { MessageCodec.encode(self) }

  /// Reads the bytes of `encoded`.
  public init(decoding bytes: [UInt8]) throws(MessageCodecError) { self = try MessageCodec.decode(bytes) }
}

/// Encodes messages as a tag, the term, and the fields as varints.
///
/// Entries are encoded without their indexes, since they follow `previous` without gaps.
package enum MessageCodec {
  private enum Tag: UInt8 {
    case preVote = 1
    case preVoteResponse = 2
    case vote = 3
    case voteResponse = 4
    case append = 5
    case appendAccepted = 6
    case appendRejected = 7
    case committed = 8
    case heartbeat = 9
    case heartbeatResponse = 10
    case timeoutNow = 11
    case readIndex = 12
    case readIndexResponse = 13
    case readIndexRefusal = 14
  }

  /// The minimum size of an encoded entry: its term, kind and length.
  private static let smallestEntry = 3

  /// From this size on, an entry's payload is sent as a part of its own. Smaller ones are cheaper to copy.
  private static let largePayloadBytes = 2048

  // MARK: Writing

  fileprivate static func encode(_ message: Message) -> [UInt8] {
    var writer = ByteWriter(capacity: 48)
    func begin(_ tag: Tag) {
      writer.fixed(tag.rawValue)
      writer.varint(message.term)
    }
    switch message.content {
    case .preVote(let request):
      begin(.preVote)
      write(request, &writer)
    case .preVoteResponse(let granted, let asked):
      begin(.preVoteResponse)
      writer.flag(granted)
      writer.varint(asked)
    case .vote(let request):
      begin(.vote)
      write(request, &writer)
    case .voteResponse(let granted):
      begin(.voteResponse)
      writer.flag(granted)
    case .append(let append):
      for part in parts(of: append, term: message.term) { writer.raw(shared: part) }
    case .appendResponse(.accepted(let agreed, let durable)):
      begin(.appendAccepted)
      writer.varint(agreed)
      writer.varint(durable)
    case .appendResponse(.rejected(let previous, let hint)):
      begin(.appendRejected)
      writer.varint(previous)
      write(hint, &writer)
    case .committed(let position):
      begin(.committed)
      write(position, &writer)
    case .heartbeat(let heartbeat):
      begin(.heartbeat)
      for field in [heartbeat.commit, heartbeat.sent, heartbeat.round] { writer.varint(field) }
    case .heartbeatResponse(let response):
      begin(.heartbeatResponse)
      for field in [response.agreed, response.sent, response.round] { writer.varint(field) }
    case .timeoutNow:
      begin(.timeoutNow)
    case .readIndex(let context):
      begin(.readIndex)
      writer.varint(context)
    case .readIndexResponse(let context, let index?):
      begin(.readIndexResponse)
      writer.varint(context)
      writer.varint(index)
    case .readIndexResponse(let context, nil):
      begin(.readIndexRefusal)
      writer.varint(context)
    }
    return writer.bytes
  }

  private static func write(_ position: LogPosition, _ writer: inout ByteWriter) {
    writer.varint(position.index)
    writer.varint(position.term)
  }

  private static func write(_ request: VoteRequest, _ writer: inout ByteWriter) {
    write(request.lastPosition, &writer)
    writer.flag(request.isTransfer)
  }

  /// The bytes of an append, to be sent one part after the other. Large payloads are shared with their entries.
  package static func parts(of append: Append, term: Term) -> [SharedBytes] {
    var head = ByteWriter(capacity: 48)
    head.fixed(Tag.append.rawValue)
    head.varint(term)
    write(append.previous, &head)
    head.varint(append.commit)
    head.varint(UInt64(append.entries.count))
    var parts: [SharedBytes] = []
    var rest = append.entries.indices
    repeat {
      // A part ends with the fields of the next large entry.
      let large = rest.first { append.entries[$0].payload.count >= largePayloadBytes }
      let end = large.map { $0 + 1 } ?? rest.upperBound
      parts.append(part(of: append.entries, rest.lowerBound..<end, after: parts.isEmpty ? head.bytes : []))
      if let large { parts.append(append.entries[large].payload) }
      rest = end..<rest.upperBound
    } while !rest.isEmpty
    return parts
  }

  /// Encodes the entries in `range`, without large payloads.
  private static func part(of entries: [Entry], _ range: Range<Int>, after head: [UInt8]) -> SharedBytes {
    let size = range.reduce(head.count) { size, index in
      let count = entries[index].payload.count
      return size + WireSize.varint(entries[index].term) + 1 + WireSize.varint(UInt64(count))
        + (count < largePayloadBytes ? count : 0)
    }
    let bytes = WireWriter.array(count: size) { writer in
      writer.raw(head)
      for index in range {
        let count = entries[index].payload.count
        writer.varint(entries[index].term)
        writer.byte(entries[index].kind.rawValue)
        writer.varint(UInt64(count))
        if count < largePayloadBytes { entries[index].payload.withUnsafeBytes { writer.raw($0) } }
      }
    }
    return SharedBytes(bytes)
  }

  // MARK: Reading

  fileprivate static func decode(_ bytes: [UInt8]) throws(MessageCodecError) -> Message {
    do {
      var reader = ByteReader(bytes)
      let raw = try reader.fixed(UInt8.self)
      guard let tag = Tag(rawValue: raw) else { throw ByteReaderError.invalid("unknown message type \(raw)") }
      let term = try reader.varint()
      let content = try content(tag, &reader)
      try reader.finish()
      return Message(term: term, content: content)
    } catch {
      throw .malformed("\(error)")
    }
  }

  private static func content(
    _ tag: Tag, _ reader: inout ByteReader
  ) throws(ByteReaderError) -> Message.Content {
    switch tag {
    case .preVote: .preVote(try voteRequest(&reader))
    case .preVoteResponse: .preVoteResponse(granted: try reader.flag(), asked: try reader.varint())
    case .vote: .vote(try voteRequest(&reader))
    case .voteResponse: .voteResponse(granted: try reader.flag())
    case .append: .append(try append(&reader))
    case .appendAccepted:
      .appendResponse(.accepted(agreed: try reader.varint(), durable: try reader.varint()))
    case .appendRejected:
      .appendResponse(.rejected(previous: try reader.varint(), hint: try position(&reader)))
    case .committed: .committed(try position(&reader))
    case .heartbeat:
      .heartbeat(
        Heartbeat(commit: try reader.varint(), sent: try reader.varint(), round: try reader.varint()))
    case .heartbeatResponse:
      .heartbeatResponse(
        HeartbeatResponse(agreed: try reader.varint(), sent: try reader.varint(), round: try reader.varint()))
    case .timeoutNow: .timeoutNow
    case .readIndex: .readIndex(context: try reader.varint())
    case .readIndexResponse: .readIndexResponse(context: try reader.varint(), index: try reader.varint())
    case .readIndexRefusal: .readIndexResponse(context: try reader.varint(), index: nil)
    }
  }

  private static func position(_ reader: inout ByteReader) throws(ByteReaderError) -> LogPosition {
    LogPosition(index: try reader.varint(), term: try reader.varint())
  }

  private static func voteRequest(_ reader: inout ByteReader) throws(ByteReaderError) -> VoteRequest {
    VoteRequest(lastPosition: try position(&reader), isTransfer: try reader.flag())
  }

  private static func append(_ reader: inout ByteReader) throws(ByteReaderError) -> Append {
    let previous = try position(&reader)
    let commit = try reader.varint()
    // A count can't claim more entries than there are bytes for, so it can't make this reserve much.
    let count = try reader.count(limit: reader.remaining / smallestEntry)
    let (last, overflow) = previous.index.addingReportingOverflow(UInt64(count))
    guard !overflow, last < .max else {
      throw .invalid("entry indexes overflow after index \(previous.index)")
    }
    var entries: [Entry] = []
    entries.reserveCapacity(count)
    var term = previous.term
    for offset in 0..<UInt64(count) {
      let own = try reader.varint()
      guard own >= term else { throw .invalid("entry terms decrease from \(term) to \(own)") }
      term = own
      let kind = try reader.fixed(UInt8.self)
      guard let kind = Entry.Kind(rawValue: kind) else { throw .invalid("unknown entry type \(kind)") }
      let payload = try reader.prefixedShared()
      entries.append(Entry(index: previous.index + 1 + offset, term: term, kind: kind, shared: payload))
    }
    return Append(previous: previous, entries: entries, commit: commit)
  }
}
