/// Splits the text of a kernel's file into lines and words, without copying it.
struct WordScanner {
  typealias Bytes = UnsafeBufferPointer<UInt8>

  private let text: Bytes
  private var position = 0

  init(_ text: Bytes) { self.text = text }

  mutating func line() -> WordScanner? {
    guard position < text.count else { return nil }
    let start = position
    while position < text.count, text[position] != UInt8(ascii: "\n") { position += 1 }
    defer { position += 1 }
    return WordScanner(text.extracting(start..<position))
  }

  /// Words end at spaces, at the end of a line, and at `separator`.
  mutating func word(separator: Unicode.Scalar = " ") -> Bytes? {
    let other = UInt8(ascii: separator)
    func separates(_ byte: UInt8) -> Bool { byte == 32 || byte == 10 || byte == other }
    while position < text.count, separates(text[position]) { position += 1 }
    guard position < text.count else { return nil }
    let start = position
    while position < text.count, !separates(text[position]) { position += 1 }
    return text.extracting(start..<position)
  }

  /// Consumes a word, and returns nil if it is not a number of 64 bits without a sign.
  mutating func number(separator: Unicode.Scalar = " ") -> UInt64? {
    guard let digits = word(separator: separator) else { return nil }
    var value: UInt64 = 0
    for digit in digits {
      let (shifted, isTooLarge) = value.multipliedReportingOverflow(by: 10)
      let (sum, hasCarry) = shifted.addingReportingOverflow(UInt64(digit &- 48))
      guard digit &- 48 < 10, !isTooLarge, !hasCarry else { return nil }
      value = sum
    }
    return value
  }
}

extension StaticString {
  var bytes: WordScanner.Bytes { WordScanner.Bytes(start: utf8Start, count: utf8CodeUnitCount) }

  func equals(_ word: WordScanner.Bytes) -> Bool {
    utf8CodeUnitCount == word.count && bytes.elementsEqual(word)
  }
}
