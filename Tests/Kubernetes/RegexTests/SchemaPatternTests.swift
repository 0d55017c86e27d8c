import Testing

@testable import Regex

@Suite struct SchemaPatternTests {
  @Test func `a long run of Unicode classes needs no large program`() throws {
    let pattern = try SchemaPattern(#"^[\p{L}\p{N}\p{P} ]{1,1000}$"#)

    let results = try ["Note 1.", "1+1", String(repeating: "a", count: 1001), "größe", "5 €"].map(
      pattern.matches)

    #expect(results == [true, false, false, true, false] && !pattern.hasWholeProgram)
  }

  @Test func `more copies of a class than RE2 can expand are matched`() throws {
    let pattern = try SchemaPattern("^" + String(repeating: #"\pL{500}"#, count: 30) + "$")

    let results = try [15_000, 14_999].map { try pattern.matches(String(repeating: "ß", count: $0)) }

    #expect(results == [true, false] && !pattern.hasWholeProgram)
  }

  @Test(arguments: [
    #"^\pL{1,10}$"#, #"^\PL{1,10}$"#, #"(?i)^\p{Lu}{1,10}$"#, #"^é?\pL{1,10}$"#, #"^[\x{141}\pN]{1,10}$"#,
    #"^\xe9|\pN{9}"#, #"^\351+$|\pN{9}"#, #"^\Qé\E|\pN{9}"#, #"^.$|\pN{9}"#, #"^[^a-z]\B|\pN{9}"#,
    #"^\p{Han}{1,10}$"#, #"^(ä|ö|ü|ß|é|è|à|€|\p{Ll}){1,10}$"#,
  ])
  func `a deferred pattern matches as the whole program does`(_ source: String) throws {
    let (pattern, whole) = (try SchemaPattern(source), try RegularExpression(source))
    #expect(!pattern.hasWholeProgram)

    for text in ["", "size", "SIZE", "12", "größe", "é", "Ł1", "€"] {
      #expect(try pattern.matches(text) == whole.matches(text), "\(text)")
    }
  }

  @Test(arguments: [#"\pL{100}("#, #"\p{Nope}{100}"#, #"(\pL{40}){40}"#, #"\pL{100}[z-a]"#])
  func `a mistake is found at once`(_ source: String) {
    #expect(throws: RegexError.self) { try SchemaPattern(source) }
  }

  @Test func `a deferred program that is too large is an error, not a mismatch`() throws {
    let pattern = try SchemaPattern(#"^[äa]?[öo]?[üu]?ß?é?è?à?\pL{1,1000}$"#, limit: .expression)

    #expect(throws: RegexError.self) { try pattern.matches("größe") }
    #expect(try pattern.matches("size"))
  }
}
