internal import Bytes
package import KubeSchema

/// A message seen through its type: finds single fields by passing over the others, for whoever needs a few of an
/// object, as labels and names of all that is in the store.
package struct ProtobufView: Sendable {
  package let bytes: ArraySlice<UInt8>
  private let type: ValueType

  package init(_ raw: ArraySlice<UInt8>, _ type: TypeID) {
    bytes = raw
    self.type = .object(type)
  }

  private init(bytes: ArraySlice<UInt8>, type: ValueType) {
    self.bytes = bytes
    self.type = type
  }

  /// A field that is a text or a message, by its name in JSON; nil where there is none, or the bytes are damaged.
  package subscript(_ name: String) -> ProtobufView? {
    guard case .object(let id) = type else { return nil }
    let info = Schema.shared[id]
    guard let field = info.field(name) else { return nil }
    for wire in info.wire {
      switch wire.content {
      case .field(let index) where wire.number == field.number && info.fields[index] === field:
        return lastBlock(wire.number).map { ProtobufView(bytes: $0, type: field.type) }
      case .inlined(let inner, _) where Schema.shared[inner].field(name) != nil:
        return lastBlock(wire.number).flatMap { ProtobufView(bytes: $0, type: .object(inner))[name] }
      default: continue
      }
    }
    return nil
  }

  /// Of a text's field.
  package var text: String { String(decoding: bytes, as: UTF8.self) }

  /// A text field; empty where there is none.
  package func text(_ name: String) -> String { self[name]?.text ?? "" }

  /// A flag or an integer.
  package func number(_ name: String) -> Int64? {
    guard case .object(let id) = type else { return nil }
    let info = Schema.shared[id]
    guard let field = info.field(name), let place = info.wireIndex(field.number),
      case .field(let index) = info.wire[place].content, info.fields[index] === field
    else { return nil }
    return varint(field.number)
  }

  /// A map of texts.
  package func pairs(_ name: String) -> [(key: String, value: String)] {
    guard case .object(let id) = type, let field = Schema.shared[id].field(name) else { return [] }
    return blocks(field.number).map { entry in
      let pair = ProtobufView(bytes: entry, type: type)
      return (
        pair.lastBlock(1).map { String(decoding: $0, as: UTF8.self) } ?? "",
        pair.lastBlock(2).map { String(decoding: $0, as: UTF8.self) } ?? ""
      )
    }
  }

  /// The messages of a list.
  package func list(_ name: String) -> [ProtobufView] {
    guard case .object(let id) = type, let field = Schema.shared[id].field(name),
      case .array(let element) = field.type
    else { return [] }
    return blocks(field.number).map { ProtobufView(bytes: $0, type: element) }
  }

  /// The fields of these numbers as they stand, with their tags; none where the bytes are damaged.
  package func encoded(fields numbers: [Int]) -> [ArraySlice<UInt8>] {
    var start = 0
    return scan { reader, number, wire, found throws(CodecError) in
      try reader.skipValue(ofType: wire)
      if numbers.contains(number) { found.append(slice(start..<reader.offset)) }
      start = reader.offset
    }
  }

  private func slice(_ range: Range<Int>) -> ArraySlice<UInt8> {
    bytes[(bytes.startIndex + range.lowerBound)..<(bytes.startIndex + range.upperBound)]
  }

  private func blocks(_ wanted: Int) -> [ArraySlice<UInt8>] {
    scan { reader, number, wire, found throws(CodecError) in
      guard number == wanted, wire == 2 else { return try reader.skipValue(ofType: wire) }
      found.append(slice(try reader.block()))
    }
  }

  private func lastBlock(_ wanted: Int) -> ArraySlice<UInt8>? {
    let range = bytes.withUnsafeBufferPointer { buffer -> Range<Int>? in
      var last: Range<Int>?
      var reader = KubeWireReader(buffer, buffer.indices)
      do throws(CodecError) {
        while !reader.isAtEnd {
          let (number, wire) = try reader.tag()
          if number == wanted, wire == 2 {
            last = try reader.block()
          } else {
            try reader.skipValue(ofType: wire)
          }
        }
      } catch {
        return nil
      }
      return last
    }
    return range.map(slice)
  }

  private func varint(_ wanted: Int) -> Int64? {
    var value: Int64?
    _ = scan { reader, number, wire, _ throws(CodecError) in
      guard number == wanted, wire == 0 else { return try reader.skipValue(ofType: wire) }
      value = Int64(bitPattern: try reader.varint())
    }
    return value
  }

  private func scan(
    _ visit: (inout KubeWireReader, Int, Int, inout [ArraySlice<UInt8>]) throws(CodecError) -> Void
  ) -> [ArraySlice<UInt8>] {
    bytes.withUnsafeBufferPointer { buffer in
      var found: [ArraySlice<UInt8>] = []
      var reader = KubeWireReader(buffer, buffer.indices)
      do throws(CodecError) {
        while !reader.isAtEnd {
          let (number, wire) = try reader.tag()
          try visit(&reader, number, wire, &found)
        }
      } catch {
        return []
      }
      return found
    }
  }
}
