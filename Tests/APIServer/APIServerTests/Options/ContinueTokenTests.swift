import KubeObject
import Testing

@testable import APIServer

@Suite("Lists that go on")
struct ContinueTokenTests {
  @Test("A token says where a list goes on, in a form that fits into an address")
  func roundTrip() throws {
    let token = ContinueToken(revision: 4711, start: "default/name\u{0}")
    #expect(!token.text.contains { "+/=".contains($0) })
    #expect(try ContinueToken(token.text) == token)
  }

  @Test("What nobody gave out is refused", arguments: ["x", "e30", "!!!", ""])
  func refused(text: String) {
    #expect(throws: APIStatus.self) { try ContinueToken(text) }
  }

  @Test(arguments: ["../b/", "a/../b", "./a", "a//b", "//a", "a/"])
  func `a start that is no clean path is refused`(start: String) {
    #expect(throws: APIStatus.self) { try ContinueToken(ContinueToken(revision: 1, start: start).text) }
  }

  @Test(arguments: ["/", "/a/b", "a/...", "a/..b"])
  func `a start may begin with a slash, and have dots in its names`(start: String) throws {
    #expect(try ContinueToken(ContinueToken(revision: 1, start: start).text).start == start)
  }
}
