internal import NIOCore

/// What the store answers, as far as it is asked for here. The numbers are those of etcd's rpc.proto and
/// kv.proto.
struct RangeAnswer {
  var revision: Int64 = 0
  var objects: [StoredObject] = []
  /// Of all keys in the range, whatever the limit.
  var count: Int64 = 0
  var hasMore = false

  init(decoding buffer: ByteBuffer) throws(MalformedMessage) {
    self = try MessageReader.read(buffer) { (reader) throws(MalformedMessage) in try Self(&reader) }
  }

  fileprivate init(_ reader: inout MessageReader) throws(MalformedMessage) {
    while let (number, form) = try reader.field() {
      switch (number, form) {
      case (1, 2): revision = try reader.headerRevision()
      case (2, 2): objects.append(try StoredObject(reader.message()))
      case (3, 0): hasMore = try reader.flag()
      case (4, 0): count = try reader.number()
      default: try reader.skip(form)
      }
    }
  }
}

/// Of a transaction with one comparison.
struct WriteAnswer {
  var revision: Int64 = 0
  var isDone = false
  /// What stands there where it isn't done.
  var found: StoredObject?

  init(decoding buffer: ByteBuffer) throws(MalformedMessage) {
    self = try MessageReader.read(buffer) { (reader) throws(MalformedMessage) in try Self(&reader) }
  }

  private init(_ reader: inout MessageReader) throws(MalformedMessage) {
    while let (number, form) = try reader.field() {
      switch (number, form) {
      case (1, 2): revision = try reader.headerRevision()
      case (2, 0): isDone = try reader.flag()
      case (3, 2):
        var operation = try reader.message()
        while let (number, form) = try operation.field() {
          guard (number, form) == (1, 2) else {
            try operation.skip(form)
            continue
          }
          var range = try operation.message()
          found = try RangeAnswer(&range).objects.first
        }
      default: try reader.skip(form)
      }
    }
  }
}

/// One message of a watch's stream.
struct WatchAnswer {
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

  init(decoding buffer: ByteBuffer) throws(MalformedMessage) {
    self = try MessageReader.read(buffer) { (reader) throws(MalformedMessage) in try Self(&reader) }
  }

  private init(_ reader: inout MessageReader) throws(MalformedMessage) {
    while let (number, form) = try reader.field() {
      switch (number, form) {
      case (1, 2): revision = try reader.headerRevision()
      case (2, 0): watchID = try reader.number()
      case (3, 0): isCreated = try reader.flag()
      case (4, 0): isCancelled = try reader.flag()
      case (5, 0): compactRevision = try reader.number()
      case (6, 2): reason = try reader.block()
      case (7, 0): isFragment = try reader.flag()
      case (11, 2): changes.append(try StoredChange(reader.message()))
      default: try reader.skip(form)
      }
    }
  }
}

extension MessageReader {
  /// Of a `ResponseHeader`, which stands here.
  fileprivate mutating func headerRevision() throws(MalformedMessage) -> Int64 {
    var header = try message()
    var revision: Int64 = 0
    while let (number, form) = try header.field() {
      if (number, form) == (3, 0) { revision = try header.number() } else { try header.skip(form) }
    }
    return revision
  }
}

extension StoredObject {
  fileprivate init(_ message: MessageReader) throws(MalformedMessage) {
    var reader = message
    self.init(key: [], value: [], modRevision: 0, createRevision: 0)
    while let (number, form) = try reader.field() {
      switch (number, form) {
      case (1, 2): key = try reader.block()
      case (2, 0): createRevision = try reader.number()
      case (3, 0): modRevision = try reader.number()
      case (5, 2): value = try reader.block()
      default: try reader.skip(form)
      }
    }
  }
}

extension StoredChange {
  fileprivate init(_ message: MessageReader) throws(MalformedMessage) {
    var reader = message
    var previous: MessageReader?
    self.init(kind: .put, object: StoredObject(key: [], value: [], modRevision: 0, createRevision: 0))
    while let (number, form) = try reader.field() {
      switch (number, form) {
      case (1, 0): kind = try reader.number() == 1 ? .delete : .put
      case (2, 2): object = try StoredObject(reader.message())
      case (3, 2): previous = try reader.message()
      default: try reader.skip(form)
      }
    }
    // Before a put, nobody wants it.
    guard kind == .delete, let previous else { return }
    let last = try StoredObject(previous)
    object.value = last.value
    object.createRevision = last.createRevision
  }
}
