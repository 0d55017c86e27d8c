internal import Bytes
internal import KubeObject

/// Writes parts of OpenAPI documents as gnostic's protobuf messages have them. Clients from before Kubernetes
/// 1.27 read no other form.
enum GnosticWriter {
  /// How a JSON value stands in a message.
  indirect enum Form: Sendable {
    case text, flag, integer, double
    /// Anything, as its text.
    case any
    case message(GnosticMessage)
    /// A field for each element; a value that is no list is the only element.
    case each(Form)
    /// A message that has but one field, of that number.
    case within(Int, Form)
    /// A message of names and values.
    case pairs(Form)
    /// Messages that stand in themselves, or have one of several fields.
    case schema2, schema3, schemaOrReference, additional2, additional3, parameter2, default3, responses3

    static let security = Form.each(.pairs(.within(1, .each(.text))))
  }

  static func write(_ value: JSONValue, _ form: Form, _ number: Int, _ bytes: inout [UInt8]) {
    switch form {
    case .text: block(number, &bytes) { $0 += (value.string ?? value.text).utf8 }
    case .flag:
      tag(number, 0, &bytes)
      bytes.append(value.bool == true ? 1 : 0)
    case .integer:
      tag(number, 0, &bytes)
      varint(UInt64(bitPattern: value.int64 ?? 0), &bytes)
    case .double:
      tag(number, 1, &bytes)
      withUnsafeBytes(of: (value.double ?? 0).bitPattern.littleEndian) { bytes += $0 }
    case .any: block(number, &bytes) { bytes in block(2, &bytes) { value.write(into: &$0) } }
    case .message(let message): block(number, &bytes) { members(of: value, message, &$0) }
    case .each(let form):
      guard let items = value.array else { return write(value, form, number, &bytes) }
      for item in items { write(item, form, number, &bytes) }
    case .within(let inner, let form): block(number, &bytes) { write(value, form, inner, &$0) }
    case .pairs(let form):
      block(number, &bytes) { bytes in
        for (name, value) in value.object ?? [:] { pair(name, value, form, 1, &bytes) }
      }
    default: choice(value, form, number, &bytes)
    }
  }

  private static func choice(_ value: JSONValue, _ form: Form, _ number: Int, _ bytes: inout [UInt8]) {
    let inner: Form
    switch form {
    case .schema2: inner = .message(.schema2)
    case .schema3: inner = .message(.schema3)
    case .schemaOrReference:
      inner = value["$ref"] == nil ? .within(1, .message(.schema3)) : .within(2, .message(.reference3))
    case .additional2: inner = value.bool == nil ? .within(1, .message(.schema2)) : .within(2, .flag)
    case .additional3: inner = value.bool == nil ? .within(1, .schemaOrReference) : .within(2, .flag)
    case .default3:
      switch value {
      case .number: inner = .within(1, .double)
      case .bool: inner = .within(2, .flag)
      case .string: inner = .within(3, .text)
      default: return  // the message has no place for others
      }
    case .parameter2:
      switch value["in"]?.string {
      case "body": inner = .within(1, .within(1, .message(.body2)))
      case "path": inner = .within(1, .within(2, .within(4, .message(.pathValue2))))
      default: inner = .within(1, .within(2, .within(3, .message(.queryValue2))))
      }
    case .responses3:
      return block(number, &bytes) { bytes in
        for (code, response) in value.object ?? [:] {
          pair(code, response, .within(1, .message(.response3)), 2, &bytes)
        }
      }
    default: return
    }
    write(value, inner, number, &bytes)
  }

  static func pair(_ name: String, _ value: JSONValue, _ form: Form, _ number: Int, _ bytes: inout [UInt8]) {
    block(number, &bytes) { bytes in
      block(1, &bytes) { $0 += name.utf8 }
      write(value, form, 2, &bytes)
    }
  }

  private static func members(of value: JSONValue, _ message: GnosticMessage, _ bytes: inout [UInt8]) {
    for (name, value) in value.object ?? [:] {
      if let place = message.places[name] {
        write(value, place.form, place.number, &bytes)
      } else if name.hasPrefix("x-"), message.extensions > 0 {
        pair(name, value, .any, message.extensions, &bytes)
      }
    }
  }

  private static func tag(_ number: Int, _ wire: UInt64, _ bytes: inout [UInt8]) {
    varint(UInt64(number) << 3 | wire, &bytes)
  }

  private static func varint(_ value: UInt64, _ bytes: inout [UInt8]) {
    Varint.encode(value) { bytes.append($0) }
  }

  /// A field whose length is known only when it is written, and put before it then.
  static func block(_ number: Int, _ bytes: inout [UInt8], _ body: (inout [UInt8]) -> Void) {
    tag(number, 2, &bytes)
    let start = bytes.count
    body(&bytes)
    var length: [UInt8] = []
    varint(UInt64(bytes.count - start), &length)
    bytes.insert(contentsOf: length, at: start)
  }
}
