internal import KubeObject

extension DNSMessage {
  /// Leaves out the records that do not fit. The message is marked as truncated unless they are only additional ones
  /// (RFC 2181, section 9). The limit is at least 512.
  package func encoded(limit: Int = 65_535) -> [UInt8] {
    var writer = MessageWriter()
    for question in questions {
      writer.name(question.name)
      writer.numbers(question.type.rawValue, question.recordClass)
    }
    let room = limit - (edns == nil ? 0 : 11)
    var counts = [questions.count, 0, 0, 0]
    var flags = flags
    sections: for (index, records) in [answers, authorities, additionals].enumerated() {
      for record in records {
        let size = writer.bytes.count
        writer.record(record)
        guard writer.bytes.count <= room else {
          writer.bytes.removeLast(writer.bytes.count - size)
          if index < 2 { flags.insert(.truncated) }
          break sections
        }
        counts[index + 1] += 1
      }
    }
    if let edns {
      writer.name(.root)
      writer.numbers(
        RecordType.opt.rawValue, edns.payloadSize, (code.rawValue >> 4) << 8 | UInt16(edns.version),
        edns.wantsDNSSEC ? 0x8000 : 0, 0)
      counts[3] += 1
    }
    let header =
      [id, flags.rawValue | opcode << 11 | code.rawValue & 15] + counts.map(UInt16.init(clamping:))
    for (index, number) in header.enumerated() { writer.overwrite(number, at: index * 2) }
    return writer.bytes
  }

  /// Changes nothing else, so that records of unknown types survive. A TTL with the highest bit stays, since it
  /// counts as 0 (RFC 2181, section 8).
  static func limitingTTLs(in bytes: [UInt8], to seconds: UInt32) -> [UInt8] {
    var limited = bytes
    _ = try? DNSMessage(decoding: bytes) { place in
      guard place.type != .opt, place.ttl > seconds, place.ttl <= Int32.max else { return }
      withUnsafeBytes(of: seconds.bigEndian) {
        limited.replaceSubrange(place.ttlOffset..<place.ttlOffset + $0.count, with: $0)
      }
    }
    return limited
  }
}

private struct MessageWriter {
  var bytes = [UInt8](repeating: 0, count: DNSMessage.headerSize)
  /// Where names were written, for compression.
  private var offsets: [ArraySlice<[UInt8]>: UInt16] = [:]

  mutating func numbers(_ numbers: UInt16...) {
    for number in numbers {
      bytes.append(UInt8(number >> 8))
      bytes.append(UInt8(number & 0xff))
    }
  }

  mutating func longNumber(_ number: UInt32) { numbers(UInt16(number >> 16), UInt16(number & 0xffff)) }

  mutating func overwrite(_ number: UInt16, at offset: Int) {
    bytes[offset] = UInt8(number >> 8)
    bytes[offset + 1] = UInt8(number & 0xff)
  }

  mutating func name(_ name: DomainName, isCompressed: Bool = true) {
    for (index, label) in name.labels.enumerated() {
      let rest = name.labels[index...]
      if isCompressed, let offset = offsets[rest] { return numbers(0xc000 | offset) }
      if bytes.count < 0x4000 { offsets[rest] = UInt16(bytes.count) }
      bytes.append(UInt8(label.count))
      bytes += label
    }
    bytes.append(0)
  }

  mutating func record(_ record: Record) {
    name(record.name)
    numbers(record.type.rawValue, DNSMessage.Question.internetClass)
    longNumber(record.ttl)
    numbers(0)
    let start = bytes.count
    switch record.content {
    case .address(let address):
      bytes += address.bytes
    case .alias(let target), .pointer(let target), .nameServer(let target):
      name(target)
    case .service(let priority, let weight, let port, let target):
      numbers(priority, weight, port)
      // RFC 2782 forbids compression here.
      name(target, isCompressed: false)
    case .authority(let server, let mailbox, let values):
      name(server)
      name(mailbox)
      for value in values { longNumber(value) }
    case .opaque(_, let data):
      bytes += data
    }
    overwrite(UInt16(clamping: bytes.count - start), at: start - 2)
  }
}
