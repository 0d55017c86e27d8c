/// Why a text is not a quantity. The messages are those of Kubernetes.
package enum QuantityError: Error, Sendable {
  case format, number, suffix

  package var message: String {
    switch self {
    case .format:
      "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'"
    case .number: "unable to parse numeric part of quantity"
    case .suffix: "unable to parse quantity's suffix"
    }
  }
}

/// The parts of a quantity's text: a sign, digits with an optional point, and a suffix.
struct QuantitySyntax {
  private static let maxBytes = 512
  private static let maxDecimalPlaces = 1_000_000

  let isNegative: Bool
  /// The digits before the point without leading zeros, and then those after it, as values from 0 to 9.
  private let digits: [UInt8]
  let fractionDigits: Int
  let format: Quantity.Format
  /// The suffix stands for 10^`decimalPower` × 1024^`binaryPower`.
  let decimalPower: Int
  private let binaryPower: Int

  init(_ text: String) throws(QuantityError) {
    guard (1...Self.maxBytes).contains(text.utf8.count) else { throw .format }
    var scanner = ASCIIScanner(text)
    isNegative = text.utf8.first == UInt8(ascii: "-")
    scanner.skip(oneOf: "+-")
    let whole = scanner.digits()
    let fraction = scanner.skip(oneOf: ".") ? scanner.digits() : whole.suffix(0)
    let suffix = scanner.rest
    while scanner.skip(oneOf: "eEinumkKMGTP") {}
    scanner.skip(oneOf: "+-")
    scanner.digits()
    guard scanner.isAtEnd else { throw .format }
    (format, decimalPower, binaryPower) = try Self.meaning(of: String(decoding: suffix, as: UTF8.self))
    digits = whole.drop { $0 == UInt8(ascii: "0") }.map { $0 - 48 } + fraction.map { $0 - 48 }
    fractionDigits = fraction.count
    // A missing number is zero, so `Mi` is a quantity, but only on Kubernetes' 64-bit path.
    guard !whole.isEmpty || !fraction.isEmpty || fits64Bits else { throw .number }
    guard digits.count - fractionDigits + decimalPower <= Self.maxDecimalPlaces else { throw .number }
  }

  private static func meaning(
    of suffix: String
  ) throws(QuantityError) -> (Quantity.Format, decimalPower: Int, binaryPower: Int) {
    if let index = decimalSuffixes.firstIndex(of: suffix) { return (.decimalSI, 3 * index - 9, 0) }
    if let index = binarySuffixes.firstIndex(of: suffix) { return (.binarySI, 0, index + 1) }
    guard suffix.hasPrefix("e") || suffix.hasPrefix("E"), let power = Int32(suffix.dropFirst()) else {
      throw .suffix
    }
    return (.decimalExponent, Int(power), 0)
  }

  private static let decimalSuffixes = ["n", "u", "m", "", "k", "M", "G", "T", "P", "E"]
  private static let binarySuffixes = ["Ki", "Mi", "Gi", "Ti", "Pi", "Ei"]

  /// The digits multiplied by the binary suffix, without leading zeros.
  var scaledDigits: [UInt8] {
    var product: [UInt8] = []
    var carry: UInt64 = 0
    var remaining = digits[...]
    while !remaining.isEmpty || carry > 0 {
      carry += UInt64(remaining.popLast() ?? 0) << (10 * binaryPower)
      product.append(UInt8(carry % 10))
      carry /= 10
    }
    while product.last == 0 { product.removeLast() }
    product.reverse()
    return product
  }

  /// Whether Kubernetes parses the text without arbitrary precision.
  private var fits64Bits: Bool {
    let wholeDigits = max(digits.count - fractionDigits, 1)
    if format == .binarySI { return fractionDigits == 0 && wholeDigits + 3 * binaryPower <= 14 }
    return wholeDigits + fractionDigits <= 18 && decimalPower - fractionDigits >= -9
  }

  /// Whether Kubernetes takes the text for canonical and returns it unchanged. Its test is a quick one, which
  /// also passes `+5`, `12E6` and `1.500`.
  var keepsSpelling: Bool {
    guard fits64Bits, digits.count > fractionDigits else { return false }
    if format == .binarySI { return digits.reduce(0) { ($0 * 10 + $1) % 8 } != 0 }
    return (decimalPower - fractionDigits) % 3 == 0 && !digits.suffix(3).elementsEqual([0, 0, 0])
  }
}
