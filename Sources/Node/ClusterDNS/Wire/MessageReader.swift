internal import KubeObject

package struct MalformedMessage: Error {}

/// Where a record of any type and class is in the bytes of its message.
struct RecordPlace {
  var owner: DomainName
  var type: RecordType
  var ttl: UInt32
  var data: Range<Int>
  var isAnswer: Bool

  /// The TTL and the size of the data precede the data.
  var ttlOffset: Int { data.lowerBound - 6 }
}

extension DNSMessage {
  /// Leaves out records of other classes, and those whose data it does not know but may have compressed names.
  package init(decoding bytes: [UInt8]) throws(MalformedMessage) {
    try self.init(decoding: bytes) { _ in }
  }

  /// `visit` also gets the records that are left out.
  init(decoding bytes: [UInt8], visiting visit: (RecordPlace) -> Void) throws(MalformedMessage) {
    var reader = MessageReader(bytes: bytes)
    self = try reader.header()
    let counts = [try reader.number(), try reader.number(), try reader.number(), try reader.number()]
    for _ in 0..<counts[0] {
      let (name, type) = (try reader.name(), RecordType(rawValue: try reader.number()))
      questions.append(Question(name: name, type: type, recordClass: try reader.number()))
    }
    for (section, count) in zip([\Self.answers, \.authorities, \.additionals], counts.dropFirst()) {
      for _ in 0..<count {
        switch try reader.entry(isAnswer: section == \.answers, visit) {
        case .record(let record): self[keyPath: section].append(record)
        case .edns(let edns, let upperCode):
          guard self.edns == nil, section == \.additionals else { throw MalformedMessage() }
          self.edns = edns
          code = Code(rawValue: upperCode << 4 | code.rawValue)
        case .skipped: break
        }
      }
    }
  }

  /// Only the ID, the flags and the codes.
  init?(headerOf bytes: [UInt8]) {
    var reader = MessageReader(bytes: bytes)
    guard bytes.count >= Self.headerSize, let header = try? reader.header() else { return nil }
    self = header
  }
}

private struct MessageReader {
  enum Entry {
    case record(Record)
    case edns(DNSMessage.EDNS, upperCode: UInt16)
    case skipped
  }

  /// The types of RFC 1035 with names in their data, other than those of `Record.Content` (RFC 3597, section 4).
  private static let compressedTypes: [UInt16] = [3, 4, 7, 8, 9, 14, 15]

  let bytes: [UInt8]
  var offset = 0

  mutating func take(_ count: Int) throws(MalformedMessage) -> [UInt8] {
    guard count <= bytes.count - offset else { throw MalformedMessage() }
    defer { offset += count }
    return Array(bytes[offset..<offset + count])
  }

  mutating func number() throws(MalformedMessage) -> UInt16 {
    guard offset + 2 <= bytes.count else { throw MalformedMessage() }
    defer { offset += 2 }
    return UInt16(bytes[offset]) << 8 | UInt16(bytes[offset + 1])
  }

  mutating func longNumber() throws(MalformedMessage) -> UInt32 {
    let upper = UInt32(try number())
    return upper << 16 | UInt32(try number())
  }

  mutating func header() throws(MalformedMessage) -> DNSMessage {
    let (id, bits) = (try number(), try number())
    return DNSMessage(
      id: id, flags: .init(rawValue: bits & 0x87b0), opcode: (bits >> 11) & 15,
      code: .init(rawValue: bits & 15))
  }

  mutating func name() throws(MalformedMessage) -> DomainName {
    var labels: [[UInt8]] = []
    var (cursor, length) = (self, 1)
    var end: Int?
    // No name has more labels than this, so it also ends a loop of pointers.
    for _ in 0..<256 {
      guard cursor.offset < bytes.count else { break }
      let size = Int(bytes[cursor.offset])
      if size >= 0xc0 {
        let target = Int(try cursor.number() & 0x3fff)
        end = end ?? cursor.offset
        cursor.offset = target
      } else if size == 0 {
        offset = end ?? cursor.offset + 1
        guard let name = DomainName(labels: labels) else { break }
        return name
      } else {
        cursor.offset += 1
        labels.append(try cursor.take(size))
        length += size + 1
        if length > 255 { break }
      }
    }
    throw MalformedMessage()
  }

  mutating func entry(isAnswer: Bool, _ visit: (RecordPlace) -> Void) throws(MalformedMessage) -> Entry {
    let (owner, type) = (try name(), RecordType(rawValue: try number()))
    let (recordClass, ttl, size) = (try number(), try longNumber(), Int(try number()))
    let end = offset + size
    guard end <= bytes.count else { throw MalformedMessage() }
    defer { offset = end }
    visit(RecordPlace(owner: owner, type: type, ttl: ttl, data: offset..<end, isAnswer: isAnswer))
    if type == .opt {
      guard owner == .root else { throw MalformedMessage() }
      let edns = DNSMessage.EDNS(
        payloadSize: recordClass, version: UInt8((ttl >> 16) & 0xff), wantsDNSSEC: ttl & 0x8000 != 0)
      return .edns(edns, upperCode: UInt16(ttl >> 24))
    }
    guard recordClass == DNSMessage.Question.internetClass, !Self.compressedTypes.contains(type.rawValue)
    else {
      return .skipped
    }
    let content = try content(of: type, size: size)
    guard offset == end else { throw MalformedMessage() }
    return .record(Record(name: owner, ttl: ttl, content: content))
  }

  private mutating func content(of type: RecordType, size: Int) throws(MalformedMessage) -> Record.Content {
    switch type {
    case .a, .aaaa:
      guard let address = IPAddress(bytes: try take(type == .a ? 4 : 16)) else { throw MalformedMessage() }
      return .address(address)
    case .cname: return .alias(try name())
    case .ptr: return .pointer(try name())
    case .ns: return .nameServer(try name())
    case .srv:
      return .service(priority: try number(), weight: try number(), port: try number(), target: try name())
    case .soa:
      let (server, mailbox) = (try name(), try name())
      var numbers: [UInt32] = []
      for _ in 0..<5 { numbers.append(try longNumber()) }
      return .authority(server: server, mailbox: mailbox, numbers: numbers)
    default: return .opaque(type: type.rawValue, try take(size))
    }
  }
}
