internal import Bytes

/// A view of one event of a watch, which is valid for as long as the bytes that it points to.
struct ChangeEvent {
  var revision: Int64 = 0
  var isDeletion = false
  var key = UnsafeRawBufferPointer(start: nil, count: 0)
  var value = UnsafeRawBufferPointer(start: nil, count: 0)
  var lease: Int64 = 0
}

extension ChangeEvent {
  /// The field numbers are those of etcd's `Event` and `KeyValue`.
  init(parsing range: Range<Int>, of bytes: UnsafeRawBufferPointer) throws(WireError) {
    var event = WireReader(bytes.assumingMemoryBound(to: UInt8.self), range)
    while case let field = try event.tag(), field != (2, 2) {
      if field == (1, 0) { isDeletion = try event.bool() } else { try event.skip(field) }
    }
    var pair = WireReader(bytes.assumingMemoryBound(to: UInt8.self), try event.block())
    while let field = try pair.field() {
      switch field {
      case (1, 2): key = UnsafeRawBufferPointer(rebasing: bytes[try pair.block()])
      case (3, 0): revision = try pair.int64()
      case (5, 2): value = UnsafeRawBufferPointer(rebasing: bytes[try pair.block()])
      case (6, 0): lease = try pair.int64()
      default: try pair.skipValue(ofType: field.type)
      }
    }
  }
}
