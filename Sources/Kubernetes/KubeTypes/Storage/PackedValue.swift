internal import KubeObject

#if canImport(Glibc)
  internal import Glibc
#else
  internal import Musl
#endif

/// One value inside a `PackedObject`, which the caller keeps alive.
struct PackedValue: @unchecked Sendable {
  enum Kind: UInt8 {
    case null, `false`, `true`, number, string, array, object
  }

  private let payload: UnsafePointer<UInt8>
  private let header: Int

  init(at start: UnsafePointer<UInt8>) {
    var (next, header, shift) = (start, 0, 0)
    while next.pointee >= 0x80 {
      header |= Int(next.pointee & 0x7F) &<< shift
      shift &+= 7
      next += 1
    }
    self.header = header | Int(next.pointee) &<< shift
    payload = next + 1
  }

  var kind: Kind { Kind(rawValue: UInt8(header & 7))! }
  var length: Int { header >> 3 }
  private var end: UnsafePointer<UInt8> { payload + length }

  /// The payload of a string or a number.
  var text: String { String(decoding: UnsafeBufferPointer(start: payload, count: length), as: UTF8.self) }

  func hasSameBytes(as other: PackedValue) -> Bool {
    header == other.header && memcmp(payload, other.payload, length) == 0
  }

  /// Returns the field with this number of `FieldNames`.
  func field(_ wanted: Int) -> PackedValue? {
    guard kind == .object else { return nil }
    var next = payload
    while next < end {
      let number = Int(next[0]) | Int(next[1]) &<< 8
      var value = PackedValue(at: next + 2)
      if number == wanted { return value }
      if number == FieldNames.spelledOut { value = PackedValue(at: value.end) }
      next = value.end
    }
    return nil
  }

  /// Returns the entry of a map.
  func field(named name: String) -> PackedValue? {
    guard kind == .object else { return nil }
    var name = name
    let size = name.utf8.count
    var next = payload
    while next < end {
      let number = Int(next[0]) | Int(next[1]) &<< 8
      var value = PackedValue(at: next + 2)
      let isMatch: Bool
      if number == FieldNames.spelledOut {
        let key = value
        isMatch =
          key.length == size
          && (size == 0 || name.withUTF8 { memcmp($0.baseAddress!, key.payload, size) == 0 })
        value = PackedValue(at: key.end)
      } else {
        isMatch = exactly(FieldNames.all[number], name)
      }
      if isMatch { return value }
      next = value.end
    }
    return nil
  }

  func forEachElement(_ body: (PackedValue) -> Void) {
    guard kind == .array else { return }
    var next = payload
    while next < end {
      let element = PackedValue(at: next)
      body(element)
      next = element.end
    }
  }

  func forEachField(_ body: (String, PackedValue) -> Void) {
    guard kind == .object else { return }
    var next = payload
    while next < end {
      let number = Int(next[0]) | Int(next[1]) &<< 8
      let first = PackedValue(at: next + 2)
      let value = number == FieldNames.spelledOut ? PackedValue(at: first.end) : first
      body(number == FieldNames.spelledOut ? first.text : FieldNames.all[number], value)
      next = value.end
    }
  }

  private var fieldCount: Int {
    var (next, count) = (payload, 0)
    while next < end {
      let first = PackedValue(at: next + 2)
      let isSpelledOut = Int(next[0]) | Int(next[1]) &<< 8 == FieldNames.spelledOut
      (next, count) = (isSpelledOut ? PackedValue(at: first.end).end : first.end, count + 1)
    }
    return count
  }

  var json: JSONValue {
    switch kind {
    case .null: return .null
    case .false: return .bool(false)
    case .true: return .bool(true)
    case .number: return .number(JSONNumber(text: text))
    case .string: return .string(text)
    case .array:
      var elements: [JSONValue] = []
      forEachElement { elements.append($0.json) }
      return .array(elements)
    case .object:
      var object = JSONObject(minimumCapacity: fieldCount)
      forEachField { object.append($0, $1.json) }
      return .object(object)
    }
  }
}
