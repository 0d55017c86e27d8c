import Testing

@testable import ClusterControl

@Suite("The tern.up file")
struct UpStateTests {
  @Test("given a state, then it is written and read in the released format")
  func format() {
    let state = UpState(process: 42, directories: ["/data/a", "/my data/b"])
    let text = "up 42\nmember /data/a\nmember /my data/b\n"

    #expect(state.text == text)
    #expect(UpState(text) == state)
  }

  @Test("given no process ID, then the text is rejected", arguments: ["", "up x\n", "member /data/a\n"])
  func malformed(_ text: String) {
    #expect(UpState(text) == nil)
  }
}
