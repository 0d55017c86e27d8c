internal import KubeObject

extension CELValue: CustomStringConvertible {
  /// A scalar as `string(x)` returns it. Of other values it shows only the type, so that messages stay short.
  package var description: String {
    switch self {
    case .null: "null"
    case .bool(let value): String(value)
    case .int(let value): String(value)
    case .uint(let value): String(value)
    case .double(let value): Self.text(value)
    case .string(let text), .type(let text): text
    case .bytes(let bytes): String(decoding: bytes, as: UTF8.self)
    case .timestamp(let time):
      time.text.dropLast() + Self.fraction(nanoseconds: UInt64(time.nanoseconds)) + "Z"
    case .duration(let value):
      "\(value < 0 ? "-" : "")\(value.magnitude / 1_000_000_000)"
        + Self.fraction(nanoseconds: value.magnitude % 1_000_000_000) + "s"
    case .optional(nil): "optional.none()"
    case .list, .map, .optional, .opaque: "<\(typeName)>"
    }
  }

  private static func fraction(nanoseconds: UInt64) -> String {
    if nanoseconds == 0 { return "" }
    var digits = String(1_000_000_000 + nanoseconds).dropFirst()
    while digits.last == "0" { digits.removeLast() }
    return "." + digits
  }

  /// Go's `%g`: the shortest digits, with an exponent of at least two digits below 1e-4 and from 1e6.
  private static func text(_ value: Double) -> String {
    guard value.isFinite else { return value.isNaN ? "NaN" : value < 0 ? "-Inf" : "+Inf" }
    // Below 1e-4 Swift uses the same form, and from 1e21 JSON does.
    if value != 0, value.magnitude < 1e-4 { return "\(value)" }
    let plain = JSONNumber(value).text
    guard value.magnitude >= 1e6, value.magnitude < 1e21 else { return plain }
    let exponent = plain.drop { $0 == "-" }.prefix { $0 != "." }.count - 1
    var digits = plain.filter(\.isNumber)
    while digits.last == "0" { digits.removeLast() }
    if digits.count > 1 { digits.insert(".", at: digits.index(after: digits.startIndex)) }
    return "\(value < 0 ? "-" : "")\(digits)e+\(exponent < 10 ? "0" : "")\(exponent)"
  }
}
