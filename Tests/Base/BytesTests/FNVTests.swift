import Bytes
import Testing

@Suite struct FNVTests {
  @Test func `hashes are the published test vectors`() {
    #expect(FNV1a.hash32("".utf8) == 0x811C_9DC5)
    #expect(FNV1a.hash32("a".utf8) == 0xE40C_292C)
    #expect(FNV1a.hash32("foobar".utf8) == 0xBF9C_F968)
    #expect(FNV1a.hash64("a".utf8) == 0xAF63_DC4C_8601_EC8C)
    #expect(FNV1a.hash64("foobar".utf8) == 0x8594_4171_F739_67E8)
  }

  @Test func `a hash can be continued`() {
    #expect(FNV1a.hash32("bar".utf8, continuing: FNV1a.hash32("foo".utf8)) == 0xBF9C_F968)
    #expect(FNV1a.hash64("bar".utf8, continuing: FNV1a.hash64("foo".utf8)) == 0x8594_4171_F739_67E8)
  }
}
