import Testing

@testable import KubeAccess

@Suite struct StaticTokensTests {
  @Test(arguments: [
    ("b,bo,2,\"dev,ops\nc,cy,3\n", "never closed"), ("b,bo,2,\"dev\nc,cy,3,\"ops\n", "never closed"),
    ("b,bo,2,\"", "never closed"), ("b,b\"o,2", "inside a field"), ("b,bo,2, \"dev\"", "inside a field"),
    ("b,bo,2,\"dev\"ops", "after the closing quote"), ("b;bo;2", "found 1"),
  ])
  func `a malformed line is named`(line: String, cause: String) {
    let error = #expect(throws: StaticTokens.FileError.self) { try StaticTokens(csv: "a,ann,1\r\n\n" + line) }

    #expect(error?.line == 3)
    #expect(error?.description.contains(cause) == true)
  }

  @Test(arguments: ["\n", "\r\n", "\r"])
  func `empty rows and all line endings are accepted`(ending: String) throws {
    let tokens = try StaticTokens(
      csv: ["a,ann,1,\"dev,ops\"", ",,,", " ", "\"b\",bo,2,"].joined(separator: ending))

    #expect(tokens.user(of: "a") == UserInfo(name: "ann", uid: "1", groups: ["dev", "ops"]))
    #expect(tokens.user(of: "b") == UserInfo(name: "bo", uid: "2"))
    #expect(tokens.user(of: "") == nil && tokens.warnings.isEmpty)
  }

  @Test(arguments: [",bo,2", "#b,bo,2", "token,user,uid", "b,bo,2,dev,ops", "b, bo, 2"])
  func `a line that is probably a mistake gets a warning`(line: String) throws {
    #expect(try StaticTokens(csv: "a,ann,1\n" + line).warnings.map(\.line) == [2])
  }

  @Test func `a header row and a line that is commented out hold no token`() throws {
    let tokens = try StaticTokens(csv: "Token,User,UID\n# Staff\n#old,root,0\na,ann,1")

    #expect(["Token", "#old", "old", "a"].map { tokens.user(of: $0)?.name } == [nil, nil, nil, "ann"])
  }

  @Test func `one token for two users is refused`() {
    let error = #expect(throws: StaticTokens.FileError.self) {
      try StaticTokens(csv: "a,ann,1\na,ann,1\na,bo,2")
    }
    #expect(error?.line == 3)
  }
}
