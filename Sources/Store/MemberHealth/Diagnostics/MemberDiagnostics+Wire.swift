package import Bytes

/// The protobuf form. Field numbers are never reused, because tools and members of different releases meet.
extension MemberDiagnostics {
  /// Far more than a member sends.
  private static let maxBytes = 64 << 10

  package var encoded: [UInt8] {
    var message = FieldWriter()
    message.add(1, role.rawValue)
    message.add(2, term)
    message.add(3, commitIndex)
    message.add(4, appliedIndex)
    message.add(5, startTime)
    message.add(6, revision)
    message.add(7, each: peers) { fields, peer in
      fields.add(1, peer.id)
      fields.add(2, peer.isConnected ? 1 : 0)
      fields.add(3, peer.matchIndex)
      fields.add(4, peer.isUnready ? 1 : nil)
    }
    message.add(8, each: leaderChanges) { fields, change in
      fields.add(1, change.old?.id)
      fields.add(2, change.old?.term)
      fields.add(3, change.new?.id)
      fields.add(4, change.new?.term)
      fields.add(5, change.lost)
      fields.add(6, change.suspected)
      fields.add(7, change.elected)
      fields.add(8, change.firstWrite)
    }
    message.add(9, each: writeLatency) { fields, bucket in
      fields.add(1, bucket.bound)
      fields.add(2, bucket.count)
    }
    message.add(10, activity.nanoseconds)
    message.add(11, activity.writes)
    message.add(12, each: activity.prefixes) { fields, prefix in
      fields.add(1, bytes: prefix.key)
      fields.add(2, prefix.writes)
    }
    message.add(13, each: watchers) { fields, watcher in
      fields.add(1, bytes: watcher.key)
      fields.add(2, bytes: watcher.rangeEnd)
      fields.add(3, bytes: Array(watcher.client.utf8))
      fields.add(4, watcher.revisionsBehind)
    }
    message.add(14, watcherCount)
    if let readiness { message.add(15, bytes: Array(readiness.rawValue.utf8)) }
    return message.bytes
  }

  /// Skips unknown fields.
  package init(decoding bytes: [UInt8]) throws(WireError) {
    guard bytes.count <= Self.maxBytes else { throw .malformedMessage }
    let message = try Fields(bytes)
    self.init()
    role = Role(rawValue: message[1]) ?? .follower
    term = message[2]
    commitIndex = message[3]
    appliedIndex = message[4]
    startTime = message[5]
    revision = message[6]
    peers = try message.messages(7).map {
      Peer(id: $0[1], isConnected: $0[2] != 0, matchIndex: $0.numbers[3], isUnready: $0[4] != 0)
    }
    leaderChanges = try message.messages(8).map { fields in
      LeaderChange(
        old: fields.numbers[1].map { LeaderChange.Leader(id: $0, term: fields[2]) },
        new: fields.numbers[3].map { LeaderChange.Leader(id: $0, term: fields[4]) },
        lost: fields.numbers[5], suspected: fields.numbers[6], elected: fields.numbers[7],
        firstWrite: fields.numbers[8])
    }
    writeLatency = try message.messages(9).map { Bucket(bound: $0[1], count: $0[2]) }
    activity = Activity(
      nanoseconds: message[10], writes: message[11],
      prefixes: try message.messages(12).map { Prefix(key: $0.bytes(1), writes: $0[2]) })
    watchers = try message.messages(13).map {
      Watcher(
        key: $0.bytes(1), rangeEnd: $0.bytes(2), client: String(decoding: $0.bytes(3), as: UTF8.self),
        revisionsBehind: $0[4])
    }
    watcherCount = message[14]
    readiness = Readiness(reported: String(decoding: message.bytes(15), as: UTF8.self))
  }
}

/// Appends fields with numbers up to 15. Unlike `WireWriter`, it needs no sizes beforehand.
private struct FieldWriter {
  var bytes: [UInt8] = []

  mutating func add(_ number: UInt8, _ value: UInt64?) {
    guard let value else { return }
    bytes.append(number << 3)
    Varint.encode(value) { bytes.append($0) }
  }

  mutating func add(_ number: UInt8, bytes value: [UInt8]) {
    bytes.append(number << 3 | 2)
    Varint.encode(UInt64(value.count)) { bytes.append($0) }
    bytes += value
  }

  mutating func add<Item>(_ number: UInt8, each items: [Item], _ write: (inout FieldWriter, Item) -> Void) {
    for item in items {
      var nested = FieldWriter()
      write(&nested, item)
      add(number, bytes: nested.bytes)
    }
  }
}

/// The fields of one message, by number.
private struct Fields {
  var numbers: [Int: UInt64] = [:]
  private var blocks: [Int: [[UInt8]]] = [:]

  init(_ bytes: [UInt8]) throws(WireError) {
    var failure: WireError?
    bytes.withUnsafeBytes { buffer in
      var reader = WireReader(buffer)
      do throws(WireError) { try read(&reader) } catch { failure = error }
    }
    if let failure { throw failure }
  }

  private mutating func read(_ reader: inout WireReader) throws(WireError) {
    while let field = try reader.field() {
      switch field.type {
      case 0: numbers[field.number] = try reader.varint()
      case 2: blocks[field.number, default: []].append(try reader.bytes())
      default: try reader.skip(field)
      }
    }
  }

  subscript(number: Int) -> UInt64 { numbers[number] ?? 0 }

  func bytes(_ number: Int) -> [UInt8] { blocks[number]?.last ?? [] }

  func messages(_ number: Int) throws(WireError) -> [Fields] {
    var messages: [Fields] = []
    for block in blocks[number] ?? [] { messages.append(try Fields(block)) }
    return messages
  }
}
