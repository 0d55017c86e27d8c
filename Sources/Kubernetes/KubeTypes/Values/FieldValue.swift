internal import Bytes
package import KubeObject

/// A type that the field of a view can have.
package protocol FieldValue: Sendable, Equatable {
  /// Fails if the field is null or of another type.
  init?(field: ViewStorage)
  var fieldJSON: JSONValue { get }
}

/// A type with a value that an absent field reads as.
package protocol ZeroableFieldValue: FieldValue {
  static var zeroField: Self { get }
}

extension String: ZeroableFieldValue {
  package static var zeroField: String { "" }
  package var fieldJSON: JSONValue { .string(self) }

  package init?(field: ViewStorage) {
    guard let text = field.string else { return nil }
    self = text
  }
}

extension Int: ZeroableFieldValue {
  package static var zeroField: Int { 0 }
  package var fieldJSON: JSONValue { .number(JSONNumber(self)) }

  package init?(field: ViewStorage) {
    guard let number = field.number?.int else { return nil }
    self = number
  }
}

extension Bool: ZeroableFieldValue {
  package static var zeroField: Bool { false }
  package var fieldJSON: JSONValue { .bool(self) }

  package init?(field: ViewStorage) {
    guard let flag = field.bool else { return nil }
    self = flag
  }
}

extension JSONValue: ZeroableFieldValue {
  package static var zeroField: JSONValue { .null }
  package var fieldJSON: JSONValue { self }
  package init?(field: ViewStorage) { self = field.json }
}

extension Array: FieldValue, ZeroableFieldValue where Element: FieldValue {
  package static var zeroField: Self { [] }
  // A key path would be instantiated at each call, because it is generic.
  package var fieldJSON: JSONValue { .array(map { $0.fieldJSON }) }

  package init?(field: ViewStorage) {
    self = []
    field.forEachElement { if let element = Element(field: $0) { append(element) } }
  }
}

extension Quantity: FieldValue {
  package var fieldJSON: JSONValue { .string(canonical) }

  package init?(field: ViewStorage) {
    guard let text = field.string ?? field.number?.text else { return nil }
    self.init(text)
  }
}

extension Timestamp: FieldValue {
  package var fieldJSON: JSONValue { .string(text) }

  package init?(field: ViewStorage) {
    guard let text = field.string else { return nil }
    self.init(rfc3339: text)
  }
}

/// Bytes, which JSON has in Base64.
package struct Base64Data: ZeroableFieldValue {
  package var bytes: [UInt8]

  package init(_ bytes: [UInt8]) { self.bytes = bytes }
  package init(text: String) { bytes = Array(text.utf8) }

  package init?(field: ViewStorage) {
    guard let text = field.string, let bytes = Base64.decode(text.utf8) else { return nil }
    self.bytes = bytes
  }

  package static var zeroField: Base64Data { Base64Data([]) }
  package var fieldJSON: JSONValue { .string(Base64.encode(bytes)) }
  package var isEmpty: Bool { bytes.isEmpty }

  /// The bytes as UTF-8.
  package var text: String { String(decoding: bytes, as: UTF8.self) }
}
