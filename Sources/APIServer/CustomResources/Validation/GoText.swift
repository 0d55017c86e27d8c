internal import KubeObject

/// Values as Go's `fmt` prints them.
enum GoText {
  /// A number with a fraction: the shortest digits, with an exponent from a million up.
  static func float(_ value: Double) -> String {
    let text = JSONNumber(value).text
    let size = value.magnitude
    if size == 0 || (size >= 0.0001 && size < 1_000_000) { return text }
    var digits: [UInt8] = []
    var point: Int?
    var power = 0
    let bytes = Array(text.utf8)
    for (at, byte) in bytes.enumerated() {
      switch byte {
      case UInt8(ascii: "-"): continue
      case UInt8(ascii: "."): point = digits.count
      case UInt8(ascii: "e"): power = Int(String(decoding: bytes[(at + 1)...], as: UTF8.self)) ?? 0
      default: digits.append(byte)
      }
      if byte == UInt8(ascii: "e") { break }
    }
    var exponent = (point ?? digits.count) - 1 + power
    while digits.count > 1, digits.first == UInt8(ascii: "0") {
      digits.removeFirst()
      exponent -= 1
    }
    while digits.count > 1, digits.last == UInt8(ascii: "0") { digits.removeLast() }
    let fraction = digits.count > 1 ? "." + String(decoding: digits.dropFirst(), as: UTF8.self) : ""
    let places = String(exponent.magnitude)
    return (value < 0 ? "-" : "") + String(decoding: digits.prefix(1), as: UTF8.self) + fraction
      + (exponent < 0 ? "e-" : "e+") + (places.utf8.count < 2 ? "0" : "") + places
  }

  /// A number: whole ones are integers in Go, where they fit.
  static func number(_ number: JSONNumber) -> String {
    if number.int64 != nil { return number.text }
    return number.double.map(float) ?? number.text
  }

  /// A value as JSON.
  static func json(_ value: JSONValue) -> String {
    String(decoding: value.encodedSorted(), as: UTF8.self)
  }

  /// A number as Go's decoder holds it: what is written with a fraction or an exponent, or is too large for
  /// an integer, is a float. nil for what is beyond all floats.
  static func held(_ number: JSONNumber) -> JSONNumber? {
    if number.int64 != nil { return number }
    guard let value = number.double, value.isFinite else { return nil }
    return JSONNumber(value)
  }
}
