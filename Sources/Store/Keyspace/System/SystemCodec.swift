package import Bytes
internal import MemberTable
internal import StoreAuthorization

// The stored forms of the system state and its parts. Equal values give equal bytes, which the rolling hash
// relies on.

extension SystemState {
  package var encoded: [UInt8] {
    var writer = ByteWriter()
    writer.fixed(level.rawValue)
    writer.flag(isDowngrading)
    writer.prefixed(auth.encoded)
    writer.varint(UInt64(alarms.count))
    for alarm in alarms { alarm.encode(to: &writer) }
    writer.prefixed(members.encoded)
    return writer.bytes
  }

  package init(decoding bytes: [UInt8]) throws(ByteReaderError) {
    var reader = ByteReader(bytes)
    self.init()
    level = try reader.enumeration("feature level")
    isDowngrading = try reader.flag()
    auth = try AuthState(decoding: reader.prefixed())
    for _ in 0..<(try reader.count(limit: Alarm.maxCount)) { alarms.append(try Alarm(from: &reader)) }
    members = try MemberTable(decoding: reader.prefixed())
    try reader.finish()
    guard isValid else { throw .invalid("inconsistent system state") }
  }
}

extension Alarm {
  func encode(to writer: inout ByteWriter) {
    writer.fixed(member)
    writer.fixed(kind.rawValue)
    writer.flag(isFenced)
  }

  init(from reader: inout ByteReader) throws(ByteReaderError) {
    self.init(
      member: try reader.fixed(), kind: try reader.enumeration("alarm type"), isFenced: try reader.flag())
  }
}

extension ByteReader {
  mutating func enumeration<Value: RawRepresentable<UInt8>>(_ name: String) throws(ByteReaderError) -> Value {
    let raw = try fixed(UInt8.self)
    guard let value = Value(rawValue: raw) else { throw .invalid("unknown \(name) \(raw)") }
    return value
  }
}
