import CommandSupport
import Testing

@Suite("--version")
struct TernVersionTests {
  @Test("given a commit, then it follows the version; given none, then the version stands alone")
  func text() {
    #expect(
      TernVersion.text(commit: "abc1234def-dirty") == "\(TernVersion.current) (commit abc1234def-dirty)")
    #expect(TernVersion.text(commit: "") == TernVersion.current)
  }
}
