import Testing

@testable import StoreMonitor

struct KeyTextTests {
  @Test(arguments: [
    ("a", "", "a"), ("/a/", "/a0", "/a/*"), ("a", "c", "[a, c)"), ("a", "\0", "[a, ...)"), ("\0", "\0", "*"),
    ("\n\\é", "", #"\x0a\x5c\xc3\xa9"#),
  ])
  func `a range is printable ASCII`(key: String, end: String, text: String) {
    #expect(KeyText.range(Array(key.utf8), end: Array(end.utf8)) == text)
  }
}
