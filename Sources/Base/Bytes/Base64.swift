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
      let bytes = [UInt8](unsafeUninitializedCapacity: maxDecodedCount(text.count)) { bytes, count in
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
    [UInt8](unsafeUninitializedCapacity: maxEncodedCount(bytes.count)) { text, count in
      count = encode(buffer: bytes, alphabet, into: text)
    }
  }

  package static func maxEncodedCount(_ bytes: Int) -> Int { (bytes + 2) / 3 * 4 }
  package static func maxDecodedCount(_ letters: Int) -> Int { letters / 4 * 3 + 2 }

  /// Returns the length of the text. `text` must have `maxEncodedCount` bytes.
  package static func encode(
    buffer bytes: UnsafeBufferPointer<UInt8>, _ alphabet: Alphabet,
    into text: UnsafeMutableBufferPointer<UInt8>
  ) -> Int {
    precondition(text.count >= maxEncodedCount(bytes.count))
    let letters = alphabet.letters.utf8Start
    @inline(__always) func write(_ group: Int, at: Int) {
      text[at] = letters[group >> 18]
      text[at &+ 1] = letters[group >> 12 & 63]
      text[at &+ 2] = letters[group >> 6 & 63]
      text[at &+ 3] = letters[group & 63]
    }
    var (read, written) = (0, 0)
    if bytes.count >= 1 << 15 {
      // A table of all pairs of letters halves the look-ups, which repays making it for a long text.
      let pairs = (0..<4096).map { UInt16(letters[$0 >> 6]) | UInt16(letters[$0 & 63]) << 8 }
      let (source, target) = (UnsafeRawBufferPointer(bytes), UnsafeMutableRawBufferPointer(text))
      pairs.withUnsafeBufferPointer { pairs in
        while bytes.count &- read >= 8 {
          let word = source.loadUnaligned(fromByteOffset: read, as: Int.self).bigEndian
          @inline(__always) func pair(_ shift: Int) -> UInt64 { UInt64(pairs[word >> shift & 4095]) }
          let eight = pair(52) | pair(40) << 16 | pair(28) << 32 | pair(16) << 48
          target.storeBytes(of: eight.littleEndian, toByteOffset: written, as: UInt64.self)
          read &+= 6
          written &+= 8
        }
      }
    }
    while bytes.count &- read >= 3 {
      write(Int(bytes[read]) << 16 | Int(bytes[read &+ 1]) << 8 | Int(bytes[read &+ 2]), at: written)
      read &+= 3
      written &+= 4
    }
    let rest = bytes.count - read
    if rest == 0 { return written }
    write(Int(bytes[read]) << 16 | (rest == 2 ? Int(bytes[read + 1]) << 8 : 0), at: written)
    for index in (rest + 1)..<4 { text[written + index] = UInt8(ascii: "=") }
    return written + (alphabet == .standard ? 4 : rest + 1)
  }

  /// Returns `decode(text.utf8)?.count`, but of the usual text it decodes only the last group.
  package static func byteCount(of text: String) -> Int? {
    var text = text
    return text.withUTF8 { text in
      let plain = max(text.count - 1, 0) / 4 * 4
      // Without a table or a branch, so that the compiler takes many bytes at a time.
      let others = text.extracting(..<plain).reduce(UInt8(0)) { others, byte in
        let letter: UInt8 = (byte | 0x20) &- UInt8(ascii: "a") < 26 ? 0 : 1
        let slashOrDigit: UInt8 = byte &- UInt8(ascii: "/") < 11 ? 0 : 1
        return others | letter & slashOrDigit & (byte == UInt8(ascii: "+") ? 0 : 1)
      }
      let skipped = others == 0 ? plain : 0
      return decode(text.extracting(skipped...)).map { skipped / 4 * 3 + $0.count }
    }
  }

  /// Decodes groups of four letters, up to the first that has another byte, and returns their number.
  private static func decodeGroups(
    _ text: UnsafeBufferPointer<UInt8>, _ values: UnsafeBufferPointer<UInt32>,
    into bytes: UnsafeMutableBufferPointer<UInt8>
  ) -> Int {
    for index in 0..<text.count / 4 {
      @inline(__always) func value(_ offset: Int) -> UInt32 { values[Int(text[index &* 4 &+ offset])] }
      let group = value(0) << 18 | value(1) << 12 | value(2) << 6 | value(3)
      // `noValue` sets the highest bit at each of the four places.
      guard group < 1 << 24 else { return index }
      bytes[index &* 3] = UInt8(truncatingIfNeeded: group >> 16)
      bytes[index &* 3 &+ 1] = UInt8(truncatingIfNeeded: group >> 8)
      bytes[index &* 3 &+ 2] = UInt8(truncatingIfNeeded: group)
    }
    return text.count / 4
  }

  /// Returns the number of bytes, or nil for invalid text. `bytes` must have `maxDecodedCount` bytes.
  package static func decode(
    buffer text: UnsafeBufferPointer<UInt8>, _ alphabet: Alphabet,
    into bytes: UnsafeMutableBufferPointer<UInt8>
  ) -> Int? {
    precondition(bytes.count >= maxDecodedCount(text.count))
    let values = alphabet == .standard ? standardValues : urlValues
    let groups = values.withUnsafeBufferPointer { decodeGroups(text, $0, into: bytes) }
    var group: UInt32 = 0
    var (letters, padding, count) = (0, 0, groups * 3)
    for letter in text.extracting((groups * 4)...) {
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
