#if canImport(Glibc)
  internal import Glibc
#else
  internal import Musl
#endif

/// Doubles as text. `grouped` and `scientific` are the forms of the locale en-US, which `string.format` uses.
enum DecimalText {
  /// `1234.50`.
  static func plain(_ number: Double, precision: Int) -> String { printed("%.\(precision)f", number) }

  /// `1,234.50`.
  static func grouped(_ number: Double, precision: Int) -> String {
    guard number.isFinite else { return symbol(number) }
    var text = Array(plain(number.magnitude, precision: precision))
    for index in stride(from: (text.firstIndex(of: ".") ?? text.count) - 3, to: 0, by: -3) {
      text.insert(",", at: index)
    }
    return (number < 0 ? "-" : "") + text
  }

  /// `1.234500×10⁰³`.
  static func scientific(_ number: Double, width: Int) -> String {
    var text = symbol(number)
    if number.isFinite {
      let parts = printed("%.6e", number.magnitude).split(separator: "e")
      let superscripts = Array("⁰¹²³⁴⁵⁶⁷⁸⁹")
      let digits = String(parts[1].compactMap { $0.wholeNumberValue.map { superscripts[$0] } })
      let exponent = (parts[1].first == "-" ? "⁻" : "") + digits
      text = "\(number < 0 ? "-" : "")\(parts[0])×10\(exponent)"
    }
    return String(repeating: " ", count: max(0, width - text.count)) + text
  }

  private static func symbol(_ number: Double) -> String { number.isNaN ? "NaN" : number < 0 ? "-∞" : "∞" }

  private static func printed(_ format: String, _ number: Double) -> String {
    // The largest double has 309 digits.
    var buffer = [CChar](repeating: 0, count: 640)
    let count = withVaList([number]) { vsnprintf(&buffer, 640, format, $0) }
    return String(decoding: buffer.prefix(Int(count)).map { UInt8($0) }, as: UTF8.self)
  }
}
