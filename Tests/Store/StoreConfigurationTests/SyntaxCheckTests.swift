import Testing

@testable import StoreConfiguration

/// Debug builds have the parser's assertions, so a gap in the check ends the test process.
@Suite struct SyntaxCheckTests {
  private func issue(in text: String) -> ConfigurationIssue? {
    do {
      _ = try Document(parsing: text)
      return nil
    } catch {
      return error.issue
    }
  }

  @Test(arguments: [
    ("a = [1, }", "expected ']'"), ("a = [ }", "expected ']'"), ("a = [[1], {b = [}]}]", "expected ']'"),
    ("[[=", "section name"), ("[é]", "section name"), ("a = 1979-05-27 1]", "not a number"),
    ("a = 1979-05-27T:00:00", "not a number"), ("a = 20ms", "not a number"), ("a = 1\"é\"", "'é'"),
    ("a = “b”", "'“'"), ("aé = 1", "'é'"), ("a\u{A0}= 1", "\\u{00A0}"),
    ("a = \"\"\"\\\n é\"\"\"", "backslash"),
    ("a = 1\0\nb", "control character"), ("a = \"x\\u0000y\"", "NUL"), ("a = \"b", "no closing quote"),
  ])
  func `malformed text is an error at its line`(text: String, cause: String) throws {
    let issue = try #require(self.issue(in: "# é [ }\n" + text))

    #expect(issue.kind == .notTOML && issue.line == 2)
    #expect(issue.problem.contains(cause), "\(issue.problem)")
  }

  @Test(arguments: [
    ("", "a.", "a = 1"), ("", "\"a\" . ", "a = 1"), ("[", "a.", "a]"), ("[[", "1.", "1]]"),
    ("a = {", "a.", "a = 1}"),
    ("a = ", "[", ""), ("a = ", "{a = ", ""), ("a = ", "[{a = ", ""),
  ])
  func `deep nesting is an error`(start: String, level: String, end: String) {
    #expect(
      issue(in: start + String(repeating: level, count: 100_000) + end)?.problem.contains("nested") == true)
  }

  @Test func `very many sections are an error`() {
    #expect(issue(in: String(repeating: "[[members]]\n", count: 50_000))?.problem.contains("tokens") == true)
  }

  @Test func `valid TOML passes, whatever its strings and comments hold`() {
    let text = #"""
      a = ["}", '[', "é\"", 'x\', """a.b.c.d.e.f.g.h.i.j
      [ "" """"", '''
      }''''] # { é
      "é".'b c' = { d = [[1, 0x1F], [-2.5, 1_000]], e.f = true }
      g = [
        [1], # ]
      ]
      [ h . i ]
      [["j"]]
      """#

    #expect(issue(in: text) == nil)
  }

  @Test func `no sequence of fragments crashes the parser`() {
    let fragments = [
      "a", "a = ", "a = ", "b.", " = ", "[", "]", "[[", "]]", "{", "}", ",", " ", "\n", "\n", "\r\n", "#",
      "\"", "'",
      "\"\"\"", "'''", "\"é\"", "\"\"", "\\", "\\u", "é", "\u{3001}", "\u{FEFF}", "1", "0", "0x", "0b", "_",
      "+", "-", ".", "e",
      "true", "1979-05-27", "T", ":",
    ]
    var state: UInt64 = 1
    func random(below limit: Int) -> Int {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int(state >> 33) % limit
    }

    let accepted = (0..<30_000).count { _ in
      let start = ["", "a = ", "a = [", "a = {", "a = \"\"\""][random(below: 5)]
      return issue(
        in: start + (0..<random(below: 8)).map { _ in fragments[random(below: fragments.count)] }.joined())
        == nil
    }

    #expect(accepted > 500, "too few inputs reach the parser")
  }
}
