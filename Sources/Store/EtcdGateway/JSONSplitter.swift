package import HTTP2
package import NIOCore

/// Cuts a stream of bytes into JSON objects. It only finds where each ends; the decoder checks the rest.
///
/// Invariant: `pending` is empty exactly when `depth` is zero.
package struct JSONSplitter {
  /// A level of nested transactions takes three.
  package static let maxDepth = 200

  private let maxBytes: Int
  private let maxValues: Int
  private var values = 0
  private var pending: [UInt8] = []
  /// For each open bracket, whether it begins a list.
  private var brackets: [Bool] = []
  private var depth: Int { brackets.count }
  private var isInString = false
  private var isEscaped = false

  /// `maxValues` bounds the objects and the elements of lists in one request. Decoded, each takes up to a hundred
  /// times its size as text.
  package init(maxBytes: Int, maxValues: Int = .max) {
    self.maxValues = maxValues
    self.maxBytes = maxBytes
  }

  /// The bytes of an object that has begun and not ended.
  package var pendingBytes: Int { pending.count }

  /// Takes bytes from `input` up to the end of the next object, or all of them. Errors are final.
  package mutating func next(_ input: inout ByteBuffer) throws(GRPCStatus) -> [UInt8]? {
    if depth == 0 {
      let spaces = input.readableBytesView.prefix { $0 == 0x20 || $0 == 0x09 || $0 == 0x0A || $0 == 0x0D }
        .count
      input.moveReaderIndex(forwardBy: spaces)
      guard let first = input.readableBytesView.first else { return nil }
      guard first == UInt8(ascii: "{") else {
        throw GRPCStatus(.invalidArgument, "the request must be a JSON object")
      }
    }
    input.readWithUnsafeReadableBytes { bytes in
      let count = scan(bytes)
      pending += bytes[..<count]
      return count
    }
    guard depth <= Self.maxDepth else {
      throw GRPCStatus(.invalidArgument, "the request is nested too deeply")
    }
    guard pending.count <= maxBytes else {
      throw GRPCStatus(.resourceExhausted, "the request is larger than \(maxBytes) bytes of JSON")
    }
    guard values <= maxValues else {
      throw GRPCStatus(.invalidArgument, "etcdserver: too many operations in txn request")
    }
    guard depth == 0 else { return nil }
    defer { (pending, values) = ([], 0) }
    return pending
  }

  /// Returns how many of `bytes` belong to the current object.
  private mutating func scan(_ bytes: UnsafeRawBufferPointer) -> Int {
    for (index, byte) in bytes.enumerated() {
      if isEscaped {
        isEscaped = false
      } else if byte == UInt8(ascii: "\"") {
        isInString.toggle()
      } else if isInString {
        isEscaped = byte == UInt8(ascii: "\\")
      } else if byte == UInt8(ascii: "{") || byte == UInt8(ascii: "[") {
        brackets.append(byte == UInt8(ascii: "["))
        values += 1
        if depth > Self.maxDepth { return index + 1 }
      } else if byte == UInt8(ascii: "}") || byte == UInt8(ascii: "]") {
        brackets.removeLast()
        if depth == 0 { return index + 1 }
      } else if byte == UInt8(ascii: ","), brackets.last == true {
        values += 1
      }
    }
    return bytes.count
  }
}
