import Bytes
import Testing

@Suite("Base64")
struct Base64Tests {
  @Test(
    "texts are those of RFC 4648, both ways",
    arguments: [
      ("", ""), ("f", "Zg=="), ("fo", "Zm8="), ("foo", "Zm9v"), ("foob", "Zm9vYg=="), ("fooba", "Zm9vYmE="),
      ("foobar", "Zm9vYmFy"),
    ])
  func vectors(_ plain: String, _ text: String) {
    #expect(Base64.encode(plain.utf8) == text)
    #expect(Base64.decode(text.utf8) == Array(plain.utf8))
  }

  @Test("what is no base64 is refused", arguments: ["Z", "Zg", "Zg=", "Zg==Zg==", "Z*==", "====", "Zg==="])
  func refused(_ text: String) { #expect(Base64.decode(text.utf8) == nil) }

  @Test("long texts decode and count alike, whichever byte stands at whichever place")
  func longTexts() {
    let bytes = (0..<31).map { UInt8($0 * 8) }
    let valid = Array(Base64.encode(bytes).utf8)
    #expect(Base64.decode(valid) == bytes)
    for place in valid.indices {
      for byte in UInt8.min...UInt8.max {
        var text = valid
        text[place] = byte
        // After a line end, the decoder takes one letter at a time.
        let expected = Base64.decode([0x0A] + text)
        #expect(Base64.decode(text) == expected)
        #expect(Base64.byteCount(of: String(decoding: text, as: UTF8.self)) == expected?.count)
      }
    }
  }

  @Test("a long value encodes as its short halves do", arguments: 32_768..<32_774)
  func longValues(_ count: Int) {
    let bytes = (0..<count).map { UInt8(truncatingIfNeeded: $0 * $0 / 7) }
    for alphabet in [Base64.Alphabet.standard, .url] {
      let halves = Base64.encode(bytes[..<15_000], alphabet) + Base64.encode(bytes[15_000...], alphabet)
      #expect(Base64.encode(bytes, alphabet) == halves)
    }
  }

  @Test("the alphabet of web addresses has other letters, and no padding")
  func urls() {
    let bytes: [UInt8] = [0xFB, 0xFF, 0xFE, 0x01]
    #expect(Base64.encode(bytes, .url) == "-__-AQ")
    #expect(Base64.decode("-__-AQ".utf8, .url) == bytes)
  }
}
