import Glibc
import Primitives
import Testing

@Suite struct PrimitivesTests {
  @Test(arguments: 0...9)
  func `a binary search finds what a linear one finds`(count: Int) {
    let numbers = (0..<count).map { $0 / 2 }

    for wanted in -1...count {
      let expected = numbers.firstIndex { $0 >= wanted } ?? count
      #expect(numbers.partitioningIndex { $0 >= wanted } == expected)
    }
  }

  @Test func `dates and their text agree with the C library from the year 1000 to 9999`() {
    for seconds in stride(from: -30_610_224_000, to: 253_402_300_800, by: 59_999_999) {
      var (time, parts, text) = (seconds, tm(), [UInt8](repeating: 0, count: 32))
      gmtime_r(&time, &parts)
      let count = strftime(&text, 32, "%FT%TZ", &parts)
      let expected = String(decoding: text[..<count], as: UTF8.self)

      #expect(RFC3339.text(seconds: Int64(seconds)) == expected)
      #expect(RFC3339.parse(expected)?.seconds == Int64(seconds))
    }
    #expect(RFC3339.text(seconds: 951_782_400, milliseconds: 6) == "2000-02-29T00:00:00.006Z")
  }

  @Test func `percent-encoding escapes each byte that is not kept`() {
    let bytes = "aZ9-._~ /%\né".utf8

    #expect(PercentEncoding.encode(bytes) == "aZ9-._~%20%2F%25%0A%C3%A9")
    #expect(PercentEncoding.encode(bytes, keeping: PercentEncoding.isVisible) == "aZ9-._~%20/%%0A%C3%A9")
  }

  @Test func `a search of a slice or a range returns one of its own indices`() {
    #expect([0, 0, 5, 6, 7][2...].partitioningIndex { $0 > 5 } == 3)
    #expect((10..<Int.max).partitioningIndex { $0 >= Int.max - 3 } == Int.max - 3)
  }

  @Test(arguments: [("fd00::1", "[fd00::1]:443"), ("10.0.0.1", "10.0.0.1:443"), ("example", "example:443")])
  func `only an IPv6 address gets brackets`(host: String, text: String) {
    #expect(HostText.joined(host, port: 443) == text)
  }

  @Test func `an error number has the system's words`() {
    #expect(errnoText(EACCES) == "Permission denied")
  }
}
