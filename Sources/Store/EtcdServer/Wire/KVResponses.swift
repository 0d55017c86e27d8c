import Bytes
import HTTP2
package import Keyspace
package import NIOCore

/// The answers of the KV service, each measured and then written at once. Without a header they are the parts
/// of a txn's answer.
enum PutEncoding {
  static func size(_ header: Header?, previous: KeyValue?) -> Int {
    (header.map { WireSize.message($0.size) } ?? 0) + (previous.map { WireSize.message($0.wireSize()) } ?? 0)
  }

  static func write(_ header: Header?, previous: KeyValue?, to writer: inout WireWriter) {
    header?.write(to: &writer)
    guard let previous else { return }
    writer.message(0x12, size: previous.wireSize())
    previous.write(to: &writer)
  }
}

enum RangeEncoding {
  static func size(_ header: Header?, _ result: RangeResult) -> Int {
    var size = (header.map { WireSize.message($0.size) } ?? 0)
    for keyValue in result.keyValues { size += WireSize.message(keyValue.wireSize()) }
    return size + WireSize.field(result.more) + WireSize.field(result.count)
  }

  static func write(_ header: Header?, _ result: RangeResult, to writer: inout WireWriter) {
    header?.write(to: &writer)
    for keyValue in result.keyValues {
      writer.message(0x12, size: keyValue.wireSize())
      keyValue.write(to: &writer)
    }
    writer.field(0x18, result.more)
    writer.field(0x20, result.count)
  }
}

enum DeleteEncoding {
  static func size(_ header: Header?, deleted: Int64, previous: [KeyValue]) -> Int {
    var size = (header.map { WireSize.message($0.size) } ?? 0) + WireSize.field(deleted)
    for keyValue in previous { size += WireSize.message(keyValue.wireSize()) }
    return size
  }

  static func write(_ header: Header?, deleted: Int64, previous: [KeyValue], to writer: inout WireWriter) {
    header?.write(to: &writer)
    writer.field(0x10, deleted)
    for keyValue in previous {
      writer.message(0x1A, size: keyValue.wireSize())
      keyValue.write(to: &writer)
    }
  }
}

/// etcd gives each operation of a txn a header that holds only a revision: the one before the txn up to its first
/// change, and the new one from there on. The header of a nested txn is empty.
enum TxnEncoding {
  /// The revision that the operations see, as the encoding passes them in order.
  struct Progress {
    private let last: Int64
    private var current: Int64

    init(_ result: TxnResult, revision: Int64) {
      last = revision
      current = result.hasChanges ? revision - 1 : revision
    }

    /// Passes an operation, and returns its header. A nested txn's operations are passed one by one.
    mutating func pass(_ operation: TxnResult.OperationResult) -> Header {
      if case .txn = operation { return Header(clusterID: 0, memberID: 0, revision: 0, term: 0) }
      if operation.hasChanges { current = last }
      return Header(clusterID: 0, memberID: 0, revision: current, term: 0)
    }
  }

  static func size(_ header: Header, _ result: TxnResult, _ progress: inout Progress) -> Int {
    var size = WireSize.message(header.size) + WireSize.field(result.succeeded)
    for operation in result.results {
      size += WireSize.message(WireSize.message(self.size(of: operation, &progress)))
    }
    return size
  }

  static func write(
    _ header: Header, _ result: TxnResult, _ progress: inout Progress, to writer: inout WireWriter
  ) {
    header.write(to: &writer)
    writer.field(0x10, result.succeeded)
    for operation in result.results {
      var ahead = progress
      let inner = size(of: operation, &ahead)
      let part = progress.pass(operation)
      writer.message(0x1A, size: WireSize.message(inner))
      switch operation {
      case .range(let range):
        writer.message(0x0A, size: inner)
        RangeEncoding.write(part, range, to: &writer)
      case .put(let previous):
        writer.message(0x12, size: inner)
        PutEncoding.write(part, previous: previous, to: &writer)
      case .delete(let deleted, let previous):
        writer.message(0x1A, size: inner)
        DeleteEncoding.write(part, deleted: deleted, previous: previous, to: &writer)
      case .txn(let txn):
        writer.message(0x22, size: inner)
        write(part, txn, &progress, to: &writer)
      }
    }
  }

  private static func size(of operation: TxnResult.OperationResult, _ progress: inout Progress) -> Int {
    let part = progress.pass(operation)
    return switch operation {
    case .range(let range): RangeEncoding.size(part, range)
    case .put(let previous): PutEncoding.size(part, previous: previous)
    case .delete(let deleted, let previous): DeleteEncoding.size(part, deleted: deleted, previous: previous)
    case .txn(let txn): size(part, txn, &progress)
    }
  }
}

extension TxnResult {
  fileprivate var hasChanges: Bool { results.contains { $0.hasChanges } }
}

extension TxnResult.OperationResult {
  fileprivate var hasChanges: Bool {
    switch self {
    case .range: false
    case .put: true
    case .delete(let deleted, _): deleted > 0
    case .txn(let txn): txn.hasChanges
    }
  }
}

/// What tests and handlers call: one whole message.
package enum KVEncoding {
  package static func range(_ header: Header?, _ result: RangeResult) -> ByteBuffer {
    WireWriter.buffer(size: RangeEncoding.size(header, result)) {
      RangeEncoding.write(header, result, to: &$0)
    }
  }

  package static func delete(_ header: Header, deleted: Int64, previous: [KeyValue]) -> ByteBuffer {
    WireWriter.buffer(size: DeleteEncoding.size(header, deleted: deleted, previous: previous)) {
      DeleteEncoding.write(header, deleted: deleted, previous: previous, to: &$0)
    }
  }

  package static func txn(_ header: Header, _ result: TxnResult) -> ByteBuffer {
    var writing = TxnEncoding.Progress(result, revision: header.revision)
    var measuring = writing
    return WireWriter.buffer(size: TxnEncoding.size(header, result, &measuring)) {
      TxnEncoding.write(header, result, &writing, to: &$0)
    }
  }

  /// An answer that is a header alone: Compact, LeaseRevoke, MoveLeader, Defragment, Alarm.
  package static func header(_ header: Header) -> ByteBuffer {
    WireWriter.buffer(size: WireSize.message(header.size)) { header.write(to: &$0) }
  }
}
