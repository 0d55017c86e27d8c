/// An amount of a resource: a decimal number with a suffix, such as `500m`, `1.5Gi` or `12e6`.
///
/// It is exact to a billionth and to 37 significant digits. Finer fractions are rounded away from zero, as in
/// Kubernetes.
package struct Quantity: Sendable {
  package enum Format: Sendable {
    case decimalSI, binarySI, decimalExponent
  }

  /// The amount is `mantissa` × 10^`exponent` billionths. The exponent is zero unless the mantissa has all of
  /// its `precision` digits, so equal amounts have equal members.
  private let mantissa: Int128
  private let exponent: Int
  package let format: Format
  /// The text that was parsed, if Kubernetes returns it unchanged.
  private var spelling: String?

  private static let precision = 37
  private static let mantissaLimit: Int128 = 10_000_000_000_000_000_000_000_000_000_000_000_000
  private static let one: Int128 = 1_000_000_000
  private static let milli: Int128 = 1_000_000
  /// Kubernetes caps amounts with a binary suffix, and only those.
  private static let largestBinary = Quantity(Int64.max, format: .binarySI)

  private init(mantissa: Int128, exponent: Int = 0, format: Format) {
    var (mantissa, exponent) = (mantissa, mantissa == 0 ? 0 : exponent)
    if mantissa.magnitude >= Self.mantissaLimit.magnitude {
      (mantissa, exponent) = (mantissa / 10, exponent + 1)
    }
    while exponent > 0, mantissa.magnitude * 10 < Self.mantissaLimit.magnitude {
      (mantissa, exponent) = (mantissa * 10, exponent - 1)
    }
    self.mantissa = mantissa
    self.exponent = exponent
    self.format = format
  }

  package init(_ value: Int64, format: Format = .decimalSI) {
    self.init(mantissa: Int128(value) * Self.one, format: format)
  }

  package init(milli: Int64) { self.init(mantissa: Int128(milli) * Self.milli, format: .decimalSI) }

  /// Returns nil if the text is not a quantity.
  package init?(_ text: String) {
    if let plain = Self.plain(text) {
      self = plain
    } else {
      guard let syntax = try? QuantitySyntax(text) else { return nil }
      self.init(syntax, text)
    }
  }

  /// Parses the form that nearly all quantities have, without allocating: up to nine digits, the first of which is
  /// not zero, and a suffix from `m` to `G` or `Gi`. Returns nil for any other text.
  private static func plain(_ text: String) -> Quantity? {
    var copy = text
    return copy.withUTF8 { bytes in
      var (number, at) = (0, 0)
      while at < min(bytes.count, 9), bytes[at] &- 48 < 10 {
        number = number * 10 + Int(bytes[at] - 48)
        at += 1
      }
      guard at > 0, bytes[0] != UInt8(ascii: "0") else { return nil }
      let isBinary = bytes.count - at == 2 && bytes[at + 1] == UInt8(ascii: "i")
      guard isBinary || bytes.count - at <= 1 else { return nil }
      let base = isBinary ? 1024 : 1000
      let unit: Int128
      switch at < bytes.count ? Unicode.Scalar(bytes[at]) : nil {
      case nil: unit = one
      case "m" where !isBinary: unit = milli
      case "k" where !isBinary, "K" where isBinary: unit = one * Int128(base)
      case "M": unit = one * Int128(base * base)
      case "G": unit = one * Int128(base * base * base)
      default: return nil
      }
      var amount = Quantity(mantissa: Int128(number) * unit, format: isBinary ? .binarySI : .decimalSI)
      // No larger suffix fits, so the text is canonical.
      if number % base != 0 { amount.spelling = text }
      return amount
    }
  }

  /// Parses the text of a JSON string or number, which may have spaces around it.
  package init(decoding text: String) throws(QuantityError) {
    if let plain = Self.plain(text) {
      self = plain
      return
    }
    var scalars = text.unicodeScalars[...]
    // Kubernetes trims before it unescapes, so a tab or a line break stays and is an error.
    func isSpace(_ scalar: Unicode.Scalar?) -> Bool {
      scalar.map { $0 == " " || (!$0.isASCII && $0.properties.isWhitespace) } ?? false
    }
    while isSpace(scalars.first) { scalars.removeFirst() }
    while isSpace(scalars.last) { scalars.removeLast() }
    let trimmed = String(scalars)
    self.init(try QuantitySyntax(trimmed), trimmed)
  }

  init(_ syntax: QuantitySyntax, _ text: String) {
    let digits = syntax.scaledDigits
    let placesAboveNano = digits.count + syntax.decimalPower - syntax.fractionDigits + 9
    let kept = digits.prefix(max(0, min(placesAboveNano, Self.precision)))
    var mantissa = kept.reduce(Int128(0)) { $0 * 10 + Int128($1) }
    if placesAboveNano <= Self.precision, digits.dropFirst(kept.count).contains(where: { $0 != 0 }) {
      mantissa += 1
    }
    var amount = Quantity(
      mantissa: mantissa, exponent: max(0, placesAboveNano - kept.count), format: syntax.format)
    if syntax.format == .binarySI { amount = min(amount, Self.largestBinary) }
    self = syntax.isNegative ? amount.negated : amount
    if syntax.keepsSpelling { spelling = text }
  }

  private var negated: Quantity { Quantity(mantissa: -mantissa, exponent: exponent, format: format) }

  package var sign: Int { Int(mantissa.signum()) }
  package var isZero: Bool { mantissa == 0 }

  /// Whole units, rounded away from zero and clamped to `Int64`.
  package var value: Int64 { Int64(clamping: count(of: Self.one)) }
  /// Thousandths, rounded away from zero and clamped to `Int64`.
  package var milliValue: Int64 { Int64(clamping: count(of: Self.milli)) }

  /// Ignores the exponent: an amount that has one is far beyond `Int64` without it.
  private func count(of unit: Int128) -> Int128 { mantissa / unit + (mantissa % unit).signum() }

  /// Rounded away from zero to thousandths, as the amounts in a resource list are.
  package var roundedToMilli: Quantity {
    guard exponent == 0, mantissa % Self.milli != 0 else { return self }
    return Quantity(mantissa: count(of: Self.milli) * Self.milli, format: format)
  }

  /// The text that Kubernetes stores and returns: normally without a fraction, and with the largest suffix that
  /// allows this. Equal amounts can have different texts, such as `1Ki` and `1024`, so compare quantities.
  package var canonical: String {
    if let spelling { return spelling }
    if isZero { return "0" }
    if format == .binarySI, exponent == 0, mantissa.magnitude >= 1024 * Self.one.magnitude,
      mantissa % Self.one == 0
    {
      let whole = mantissa / Self.one
      let power = min(whole.trailingZeroBitCount / 10, 6)
      return "\(whole >> (10 * power))" + ["", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"][power]
    }
    var (amount, power) = (mantissa, exponent - 9)
    while amount % 10 == 0 { (amount, power) = (amount / 10, power + 1) }
    let zeros = (power + 9) % 3
    let number = "\(amount)" + String(repeating: "0", count: zeros)
    power -= zeros
    if power == 0 { return number }
    // No suffix lies beyond E. Kubernetes drops the exponent there, which changes the amount.
    if format == .decimalExponent || power > 18 { return "\(number)e\(power)" }
    return number + ["n", "u", "m", "", "k", "M", "G", "T", "P", "E"][(power + 9) / 3]
  }

  package static func + (left: Quantity, right: Quantity) -> Quantity {
    let exponent = max(left.exponent, right.exponent)
    func aligned(_ term: Quantity) -> Int128 {
      (0..<min(exponent - term.exponent, precision)).reduce(term.mantissa) { rest, _ in rest / 10 }
    }
    return Quantity(
      mantissa: aligned(left) + aligned(right), exponent: exponent,
      format: left.isZero ? right.format : left.format)
  }

  package static func - (left: Quantity, right: Quantity) -> Quantity { left + right.negated }
}

/// Quantities compare by amount, whatever their spelling.
extension Quantity: Comparable, Hashable {
  private var order: (Int, Int128) { (exponent * sign, mantissa) }

  package static func == (left: Quantity, right: Quantity) -> Bool { left.order == right.order }
  package static func < (left: Quantity, right: Quantity) -> Bool { left.order < right.order }

  package func hash(into hasher: inout Hasher) {
    hasher.combine(mantissa)
    hasher.combine(exponent)
  }
}
