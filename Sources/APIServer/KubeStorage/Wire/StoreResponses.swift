internal import Bytes
internal import HTTP2
internal import NIOCore

/// The fields of etcd's responses that the API server reads. The field numbers are those of rpc.proto and
/// kv.proto.
struct RangeResponse {
  var revision: Int64 = 0
  var objects: [StoredObject] = []
  /// Of all keys in the range, whatever the limit.
  var count: Int64 = 0
  var hasMore = false

  init(decoding buffer: ByteBuffer) throws(WireError) {
    self = try WireReader.read(buffer) { (reader) throws(WireError) in try Self(&reader) }.get()
  }

  fileprivate init(_ reader: inout WireReader) throws(WireError) {
    while let field = try reader.field() {
      switch field {
      case (1, 2): revision = try reader.headerRevision()
      case (2, 2): objects.append(try StoredObject(reader.message()))
      case (3, 0): hasMore = try reader.bool()
      case (4, 0): count = try reader.int64()
      default: try reader.skip(field)
      }
    }
  }
}

/// Of a transaction that reads some keys if it fails.
struct WriteResponse {
  var revision: Int64 = 0
  var isDone = false
  /// Those of the keys that exist, if it is not done.
  var found: [StoredObject] = []

  func object(at key: [UInt8]) -> StoredObject? { found.first { $0.key == key } }

  init(decoding buffer: ByteBuffer) throws(WireError) {
    self = try WireReader.read(buffer) { (reader) throws(WireError) in try Self(&reader) }.get()
  }

  private init(_ reader: inout WireReader) throws(WireError) {
    while let field = try reader.field() {
      switch field {
      case (1, 2): revision = try reader.headerRevision()
      case (2, 0): isDone = try reader.bool()
      case (3, 2):
        var operation = try reader.message()
        while let field = try operation.field() {
          guard field == (1, 2) else {
            try operation.skip(field)
            continue
          }
          var range = try operation.message()
          found.append(contentsOf: try RangeResponse(&range).objects)
        }
      default: try reader.skip(field)
      }
    }
  }
}

/// One message of a watch's stream.
struct WatchResponse {
  var revision: Int64 = 0
  /// −1 stands for every watch of the stream.
  var watchID: Int64 = 0
  var isCreated = false
  var isCancelled = false
  /// Where not 0: the oldest revision that is left, and that the watch wanted an older one.
  var compactRevision: Int64 = 0
  var reason: [UInt8] = []
  /// More of the same follows.
  var isFragment = false
  var changes: [StoredChange] = []

  init() {}

  init(decoding buffer: ByteBuffer) throws(WireError) {
    self = try WireReader.read(buffer) { (reader) throws(WireError) in try Self(&reader) }.get()
  }

  private init(_ reader: inout WireReader) throws(WireError) {
    while let field = try reader.field() {
      switch field {
      case (1, 2): revision = try reader.headerRevision()
      case (2, 0): watchID = try reader.int64()
      case (3, 0): isCreated = try reader.bool()
      case (4, 0): isCancelled = try reader.bool()
      case (5, 0): compactRevision = try reader.int64()
      case (6, 2): reason = try reader.bytes()
      case (7, 0): isFragment = try reader.bool()
      case (11, 2): changes.append(try StoredChange(reader.message()))
      default: try reader.skip(field)
      }
    }
  }
}

extension WireReader {
  /// Of a `ResponseHeader`, which stands here.
  fileprivate mutating func headerRevision() throws(WireError) -> Int64 {
    var header = try message()
    var revision: Int64 = 0
    while let field = try header.field() {
      if field == (3, 0) { revision = try header.int64() } else { try header.skip(field) }
    }
    return revision
  }
}

extension StoredObject {
  fileprivate init(_ message: WireReader) throws(WireError) {
    var reader = message
    self.init(key: [], value: [], modRevision: 0, createRevision: 0)
    while let field = try reader.field() {
      switch field {
      case (1, 2): key = try reader.bytes()
      case (2, 0): createRevision = try reader.int64()
      case (3, 0): modRevision = try reader.int64()
      case (5, 2): value = try reader.bytes()
      default: try reader.skip(field)
      }
    }
  }
}

extension StoredChange {
  fileprivate init(_ message: WireReader) throws(WireError) {
    var reader = message
    var previous: WireReader?
    self.init(kind: .put, object: StoredObject(key: [], value: [], modRevision: 0, createRevision: 0))
    while let field = try reader.field() {
      switch field {
      case (1, 0): kind = try reader.int64() == 1 ? .delete : .put
      case (2, 2): object = try StoredObject(reader.message())
      case (3, 2): previous = try reader.message()
      default: try reader.skip(field)
      }
    }
    // Before a put, nobody wants it.
    guard kind == .delete, let previous else { return }
    let last = try StoredObject(previous)
    object.value = last.value
    object.createRevision = last.createRevision
  }
}
