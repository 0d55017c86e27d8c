/// RFC 4648: the standard alphabet with padding, and the one for addresses without.
package enum Base64 {
  package enum Alphabet: Sendable {
    case standard
    case url

    fileprivate var letters: StaticString {
      switch self {
      case .standard: "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
      case .url: "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
      }
    }
  }

  /// Appends the text of `bytes`; padded in the standard alphabet alone.
  package static func encode(
    _ bytes: some Sequence<UInt8>, _ alphabet: Alphabet = .standard, into text: inout [UInt8]
  ) {
    withBuffer(of: bytes) { text += encode(buffer: $0, alphabet) }
  }

  package static func encode(_ bytes: some Sequence<UInt8>, _ alphabet: Alphabet = .standard) -> String {
    String(decoding: withBuffer(of: bytes) { encode(buffer: $0, alphabet) }, as: UTF8.self)
  }

  /// nil for what is not whole: other letters, or padding that is missing in the
  /// standard alphabet or there in the other. Line ends are passed over in the standard one, as Go does.
  package static func decode(_ text: some Sequence<UInt8>, _ alphabet: Alphabet = .standard) -> [UInt8]? {
    withBuffer(of: text) { text in
      var isValid = false
      let bytes = [UInt8](unsafeUninitializedCapacity: text.count / 4 * 3 + 2) { bytes, count in
        guard let decoded = decode(buffer: text, alphabet, into: bytes) else { return }
        (count, isValid) = (decoded, true)
      }
      return isValid ? bytes : nil
    }
  }

  /// Other modules call the generic functions unspecialized, so a loop in those would make several indirect calls
  /// for each byte.
  private static func withBuffer<Value>(
    of bytes: some Sequence<UInt8>, _ body: (UnsafeBufferPointer<UInt8>) -> Value
  ) -> Value {
    bytes.withContiguousStorageIfAvailable(body) ?? Array(bytes).withUnsafeBufferPointer(body)
  }

  private static func encode(buffer bytes: UnsafeBufferPointer<UInt8>, _ alphabet: Alphabet) -> [UInt8] {
    let letters = alphabet.letters.utf8Start
    let total = bytes.count
    return [UInt8](unsafeUninitializedCapacity: (total + 2) / 3 * 4) { text, count in
      var (read, written) = (0, 0)
      while read < total {
        var group = Int(bytes[read]) << 16
        if read + 1 < total { group |= Int(bytes[read + 1]) << 8 }
        if read + 2 < total { group |= Int(bytes[read + 2]) }
        text[written] = letters[group >> 18]
        text[written + 1] = letters[group >> 12 & 63]
        text[written + 2] = letters[group >> 6 & 63]
        text[written + 3] = letters[group & 63]
        read += 3
        written += 4
      }
      let unpadded = written - (read - total)
      for index in unpadded..<written { text[index] = UInt8(ascii: "=") }
      count = alphabet == .standard ? written : unpadded
    }
  }

  /// Returns the number of bytes. `bytes` must have room for three quarters of the text.
  private static func decode(
    buffer text: UnsafeBufferPointer<UInt8>, _ alphabet: Alphabet,
    into bytes: UnsafeMutableBufferPointer<UInt8>
  ) -> Int? {
    let values = alphabet == .standard ? standardValues : urlValues
    var group: UInt32 = 0
    var (letters, padding, count) = (0, 0, 0)
    for letter in text {
      let value = values[Int(letter)]
      guard value != noValue, padding == 0 else {
        if alphabet == .standard, letter == 0x0A || letter == 0x0D { continue }
        guard letter == UInt8(ascii: "=") else { return nil }
        padding += 1
        continue
      }
      group = group << 6 | value
      letters += 1
      guard letters == 4 else { continue }
      bytes[count] = UInt8(truncatingIfNeeded: group >> 16)
      bytes[count + 1] = UInt8(truncatingIfNeeded: group >> 8)
      bytes[count + 2] = UInt8(truncatingIfNeeded: group)
      count += 3
      letters = 0
    }
    let wanted = alphabet == .url || letters == 0 ? 0 : 4 - letters
    guard letters != 1, padding == wanted else { return nil }
    if letters > 1 { bytes[count] = UInt8(truncatingIfNeeded: group >> UInt32(letters * 6 - 8)) }
    if letters > 2 { bytes[count + 1] = UInt8(truncatingIfNeeded: group >> 2) }
    return count + max(letters - 1, 0)
  }

  private static let noValue = UInt32.max
  private static let standardValues = values(of: .standard)
  private static let urlValues = values(of: .url)

  /// A table, because a branch on the class of each letter is unpredictable in compressed or random data.
  private static func values(of alphabet: Alphabet) -> [UInt32] {
    var values = [UInt32](repeating: noValue, count: 256)
    for value in 0..<64 { values[Int(alphabet.letters.utf8Start[value])] = UInt32(value) }
    return values
  }
}
