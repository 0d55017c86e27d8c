/// An upstream server's response, kept as its bytes so that records of unknown types survive.
struct CachedResponse: Sendable {
  /// As in CoreDNS. RFC 9520, section 3.2, asks for at least a second.
  private static let failureLifetime: UInt32 = 5

  let bytes: [UInt8]
  /// The seconds for which all its records are valid. It is never 0.
  let lifetime: UInt32
  /// Whether it says that the name or the type does not exist, or is a SERVFAIL.
  let isDenial: Bool
  private let ttls: [(offset: Int, seconds: UInt32)]
  /// The data of the A or AAAA records that answer the question. All have the same owner and size.
  private let addresses: [Range<Int>]

  /// Fails for what may not be cached: errors other than SERVFAIL, truncated responses, a TTL of 0, and denials without an SOA (RFC 2308).
  init?(_ bytes: [UInt8]) {
    var places: [RecordPlace] = []
    guard let message = try? DNSMessage(decoding: bytes, visiting: { places.append($0) }),
      [.noError, .nameError, .serverFailure].contains(message.code), !message.flags.contains(.truncated),
      message.questions.count == 1, let question = message.questions.first,
      bytes.dropFirst(DNSMessage.headerSize).starts(with: question.name.wireForm)
    else { return nil }
    let answers = places.filter { $0.isAnswer && ($0.type == question.type || question.type == .any) }
    isDenial = message.code != .noError || answers.isEmpty
    // A TTL with the highest bit counts as 0 (RFC 2181, section 8).
    ttls = places.filter { $0.type != .opt }.map { ($0.ttlOffset, $0.ttl > Int32.max ? 0 : $0.ttl) }
    var denialTTL: UInt32 = 0
    for case .authority(_, _, let numbers) in message.authorities.map(\.content) {
      denialTTL = numbers.last ?? 0
    }
    let shortest = min(ttls.map(\.seconds).min() ?? 0, isDenial ? denialTTL : .max)
    lifetime = message.code == .serverFailure ? Self.failureLifetime : shortest
    guard lifetime > 0 else { return nil }
    let isOneSet = answers.allSatisfy {
      $0.owner == answers[0].owner && $0.data.count == answers[0].data.count
    }
    addresses = isOneSet && (question.type == .a || question.type == .aaaa) ? answers.map(\.data) : []
    self.bytes = bytes
  }

  /// Returns the response to a later query for the same name, whose case may differ. Many clients take the first
  /// address, so the ID also rotates the addresses, as CoreDNS's plugin `loadbalance` shuffles them.
  func replay(id: UInt16, name: DomainName, age: UInt32) -> [UInt8] {
    precondition(age < lifetime, "an expired response is not replayed")
    var response = bytes
    func overwrite(at offset: Int, with new: some Collection<UInt8>) {
      response.replaceSubrange(offset..<offset + new.count, with: new)
    }
    withUnsafeBytes(of: id.bigEndian) { overwrite(at: 0, with: $0) }
    overwrite(at: DNSMessage.headerSize, with: name.wireForm)
    for (offset, seconds) in ttls {
      withUnsafeBytes(of: ((isDenial ? lifetime : seconds) - age).bigEndian) {
        overwrite(at: offset, with: $0)
      }
    }
    for (index, range) in addresses.enumerated() {
      overwrite(at: range.lowerBound, with: bytes[addresses[(index + Int(id)) % addresses.count]])
    }
    return response
  }
}
