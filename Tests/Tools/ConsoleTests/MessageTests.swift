import Console
import Testing

@Suite struct MessageTests {
  @Test func `a command stays on one line, in backticks or indented`() {
    let text = "Start it with `tern up --detach`, or run:\n\n  tern master --name a --config a.conf"

    #expect(
      Message.wrapped(text, width: 24)
        == "Start it with\n`tern up --detach`, or\nrun:\n\n  tern master --name a --config a.conf")
  }
}
