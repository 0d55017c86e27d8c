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
