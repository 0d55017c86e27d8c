import KubeObject
import Testing

@Suite struct ExactTextTests {
  @Test func `spellings that Unicode holds equivalent do not collide`() {
    #expect(ExactText("\u{E9}").hashValue != ExactText("e\u{301}").hashValue)
  }
}
