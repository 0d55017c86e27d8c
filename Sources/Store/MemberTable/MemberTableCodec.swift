package import Bytes

// The encodings of the table and its changes. They are part of the log's and the keyspace's formats.

extension MemberTable {
  package var encoded: [UInt8] {
    var writer = ByteWriter()
    write(to: &writer)
    return writer.bytes
  }

  package init(decoding bytes: [UInt8]) throws(ByteReaderError) {
    var reader = ByteReader(bytes)
    try self.init(from: &reader)
    try reader.finish()
  }

  package func write(to writer: inout ByteWriter) {
    writer.records(members)
    writer.records(leaving)
    writer.varint(UInt64(removed.count))
    for id in removed { writer.fixed(id) }
  }

  package init(from reader: inout ByteReader) throws(ByteReaderError) {
    self.init()
    members = try reader.records().sorted { $0.id < $1.id }
    leaving = try reader.records().sorted { $0.id < $1.id }
    for _ in 0..<(try reader.count(limit: Self.maxRemoved)) { removed.append(try reader.fixed()) }
    removed.sort()
    guard self != MemberTable() else { return }
    do { try validate() } catch { throw .invalid("invalid member table: \(error)") }
  }
}

extension MemberTableChange {
  package var encoded: [UInt8] {
    var writer = ByteWriter()
    write(to: &writer)
    return writer.bytes
  }

  package init(decoding bytes: [UInt8]) throws(ByteReaderError) {
    var reader = ByteReader(bytes)
    try self.init(from: &reader)
    try reader.finish()
  }

  package func write(to writer: inout ByteWriter) {
    func begin(_ tag: UInt8, _ id: UInt64) {
      writer.fixed(tag)
      writer.fixed(id)
    }
    switch self {
    case .bootstrap(let records):
      begin(1, 0)
      writer.records(records)
    case .add(let id, let peerURLs, let isLearner):
      begin(2, id)
      writer.texts(peerURLs)
      writer.flag(isLearner)
    case .remove(let id): begin(3, id)
    case .update(let id, let peerURLs):
      begin(4, id)
      writer.texts(peerURLs)
    case .promote(let id): begin(5, id)
    case .publish(let id, let name, let clientURLs, let peerURLs):
      begin(6, id)
      writer.prefixed(name.utf8)
      writer.texts(clientURLs)
      writer.flag(peerURLs != nil)
      if let peerURLs { writer.texts(peerURLs) }
    case .claim(let id, let incarnation):
      begin(7, id)
      writer.fixed(incarnation)
    case .forget(let id): begin(8, id)
    case .keepOnly(let id): begin(9, id)
    }
  }

  package init(from reader: inout ByteReader) throws(ByteReaderError) {
    let tag = try reader.fixed(UInt8.self)
    let id = try reader.fixed(UInt64.self)
    switch tag {
    case 1: self = .bootstrap(try reader.records())
    case 2: self = .add(id: id, peerURLs: try reader.texts(), isLearner: try reader.flag())
    case 3: self = .remove(id: id)
    case 4: self = .update(id: id, peerURLs: try reader.texts())
    case 5: self = .promote(id: id)
    case 6:
      self = .publish(
        id: id, name: try reader.text(), clientURLs: try reader.texts(),
        peerURLs: try reader.flag() ? try reader.texts() : nil)
    case 7: self = .claim(id: id, incarnation: try reader.fixed())
    case 8: self = .forget(id: id)
    case 9: self = .keepOnly(id: id)
    default: throw .invalid("unknown member table change \(tag)")
    }
  }
}

extension ByteWriter {
  fileprivate mutating func texts(_ texts: [String]) {
    varint(UInt64(texts.count))
    for text in texts { prefixed(text.utf8) }
  }

  fileprivate mutating func records(_ records: [MemberRecord]) {
    varint(UInt64(records.count))
    for record in records {
      fixed(record.id)
      prefixed(record.name.utf8)
      texts(record.peerURLs)
      texts(record.clientURLs)
      flag(record.isLearner)
      flag(record.isInitial)
      flag(record.incarnation != nil)
      if let incarnation = record.incarnation { fixed(incarnation) }
    }
  }
}

// Counts are bounded only by the input here. The table's limits are checked when a change is applied, so that
// an oversized change in the log is refused instead of being undecodable.
extension ByteReader {
  fileprivate mutating func text() throws(ByteReaderError) -> String {
    String(decoding: try prefixed(), as: UTF8.self)
  }

  fileprivate mutating func texts() throws(ByteReaderError) -> [String] {
    var texts: [String] = []
    for _ in 0..<(try count(limit: remaining)) { texts.append(try text()) }
    return texts
  }

  fileprivate mutating func records() throws(ByteReaderError) -> [MemberRecord] {
    var records: [MemberRecord] = []
    for _ in 0..<(try count(limit: remaining)) {
      records.append(
        MemberRecord(
          id: try fixed(), name: try text(), peerURLs: try texts(), clientURLs: try texts(),
          isLearner: try flag(), isInitial: try flag(), incarnation: try flag() ? try fixed(UInt64.self) : nil
        ))
    }
    return records
  }
}
