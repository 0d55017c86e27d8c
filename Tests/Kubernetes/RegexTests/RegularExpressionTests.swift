import Testing

@testable import Regex

@Suite("Patterns")
struct RegularExpressionTests {
  @Test(
    "expressions of Go's syntax match what they match there",
    arguments: [
      ("^[a-z0-9]([-a-z0-9]*[a-z0-9])?$", "my-name", "My-name"), ("b+", "abc", "ac"), ("^$", "", "a"),
      ("^(a|b){2,3}$", "aba", "abab"), ("^a{2}$", "aa", "aaa"), ("^a{2,}$", "aaaa", "a"),
      ("a{,2}", "a{,2}", "aa"),
      (#"^\d+(\.\d+)?%?$"#, "12.5%", "12."), (#"^\S+@\S+$"#, "a@b", "a @b"), ("(?i)^yes|no$", "YES", "maybe"),
      ("^(?i:a)b$", "Ab", "AB"), ("(?s)^a.b$", "a\nb", "ab"), ("^a.b$", "aéb", "a\nb"),
      ("(?m)^b$", "a\nb\nc", "ab"),
      (#"\bcat\b"#, "a cat!", "cats"), (#"^[^\s/]+$"#, "ab", "a/b"), ("^[[:upper:]_]+$", "A_B", "a"),
      (#"^\p{L}+$"#, "größe", "a1"), (#"^[\p{Lu}\d]+$"#, "Ä1", "ä"), (#"^\P{N}*$"#, "abc", "a1"),
      (#"^\x41\x{1F600}\101$"#, "A😀A", "AA"), (#"^[]a-]+$"#, "]-a", "b"), (#"^\Qa.b\E$"#, "a.b", "axb"),
      ("^(?P<first>a)(?<second>b)$", "ab", "ba"), ("^(|a)*b$", "aab", "aa"),
      (#"^[[:alpha:](?<]+$"#, "a(?<", ":"), (#"^\Q(?<\C\E$"#, #"(?<\C"#, "a"), (#"\B"#, "ab", "aéa"),
      (#"^\p{Greek}$"#, "λ", "l"), ("^(?<a>x)(?<a>y)$", "xy", "x"), (#"\Q\E*a"#, "a", "b"),
      ("(?i)straße", "STRAßE", "strasse"),
      (#"^((25[0-5]|2[0-4]\d|1?\d?\d)(\.|$)){4}$"#, "10.200.3.255", "10.256.3.1"),
    ])
  func matching(_ text: String, _ accepted: String, _ refused: String) throws {
    let pattern = try RegularExpression(text)
    #expect(pattern.matches(accepted) && RegularExpression.syntaxError(in: text) == nil)
    #expect(!pattern.matches(refused))
  }

  @Test(
    "what is no expression is refused in Go's words",
    arguments: [
      ("a(b", "missing closing ): `a(b`"), ("a)b", "unexpected ): `a)b`"), ("[a", "missing closing ]: `[a`"),
      ("*a", "missing argument to repetition operator: `*`"),
      ("a**", "invalid nested repetition operator: `**`"),
      ("[z-a]", "invalid character class range: `z-a`"), (#"a\q"#, #"invalid escape sequence: `\q`"#),
      (#"(a)\1"#, #"invalid escape sequence: `\1`"#), ("a{1001}", "invalid repeat count: `{1001}`"),
      ("(a{100}){100}", "invalid repeat count: `{100}`"),
      ("a(?=b)", "invalid or unsupported Perl syntax: `(?=`"),
      ("a(?!b)", "invalid or unsupported Perl syntax: `(?!`"),
      (#"\C"#, #"invalid escape sequence: `\C`"#), ("(?<=a)b", "invalid named capture: `(?<=a)b`"),
      ("(?<a>b", "missing closing ): `(?<a>b`"), (#"\p{X}"#, #"invalid character class range: `\p{X}`"#),
      ("a\\", "trailing backslash at end of expression: ``"),
      ("(?P<a-b>c)", "invalid named capture: `(?P<a-b>`"),
    ])
  func mistakes(_ text: String, _ message: String) {
    #expect { try RegularExpression(text) } throws: {
      ($0 as? RegexError)?.message == "error parsing regexp: " + message
    }
    #expect(RegularExpression.syntaxError(in: text)?.message == "error parsing regexp: " + message)
  }

  @Test(
    "patterns that make other engines backtrack come to an end",
    arguments: ["^(a+)+$", "(a*)*b", "^(([a-z])+.)+[A-Z]([a-z])+$", "(a|b)*a(a|b){14}c", "^(a?){60}a{60}b$"])
  func nastyPatterns(_ text: String) throws {
    #expect(try !RegularExpression(text).matches(String(repeating: "a", count: 20_000) + "!"))
  }

  @Test(
    "all matches are found as in Go",
    arguments: [
      ("[0-9]+", "1 22 333", "1,22,333"), ("a*", "baaac", ",aaa,"), ("", "é€", ",,"), ("^a", "aaa", "a"),
      ("a+?", "aa", "a,a"), (#"\ba"#, "aa a", "a,a"), ("x", "", ""),
    ])
  func findAll(_ pattern: String, _ text: String, _ matches: String) throws {
    #expect(try RegularExpression(pattern).findAll(in: text).joined(separator: ",") == matches)
  }

  @Test("a schema's pattern may be larger than an expression's")
  func limits() throws {
    let text = #"^[\p{L}\p{N}]{1,600}$"#
    #expect(throws: RegexError.self) { try RegularExpression(text) }
    #expect(try RegularExpression(text, limit: .schema).matches("größe"))
  }

  @Test(
    "the work of compiling follows the copies of each part",
    arguments: [
      (#"\pL{300}"#, true), (#"(a\p{L}{30}){10}"#, true), (#"[a\PL](?i){300}"#, true), (#"\pLa{300}"#, false),
      (#"\x{1000}\pL"#, false), (#"\pL{0300}"#, false), ("a{1,63}b{1,63}c{1,253}", false),
    ])
  func compileWork(_ text: String, _ isLarge: Bool) {
    let work = RegularExpression.compileWork(text)
    #expect(isLarge ? work > 10_000_000 : work < 100_000)
  }

  @Test("a run of optional copies that RE2 would take minutes for is refused")
  func optionalCopies() {
    let text = String(repeating: "a{0,1000}", count: 200)
    #expect(throws: RegexError.self) { try RegularExpression(text, limit: .schema) }
  }

  @Test("deeply nested groups are refused, not followed until the stack ends")
  func nesting() {
    let text = String(repeating: "(", count: 10_000) + String(repeating: ")", count: 10_000)
    #expect { try RegularExpression(text) } throws: {
      ($0 as? RegexError)?.message.hasPrefix("error parsing regexp: expression nests too deeply") ?? false
    }
  }
}
