import Glibc
import Programs
import Testing

@Suite struct ProgramTests {
  /// More than a pipe holds.
  private let input = [UInt8](repeating: UInt8(ascii: "a"), count: 1 << 20)

  /// Tern's processes ignore it too.
  init() { _ = signal(SIGPIPE, SIG_IGN) }

  @Test func `a program gets all of its input`() async throws {
    #expect(try await Program("cat").run([], input: input).utf8.count == input.count)
  }

  @Test func `a program that exits without reading fails with its own message`() async {
    let failure = await #expect(throws: Program.Failure.self) {
      try await Program("sh").run(["-c", "echo broken >&2; exit 1"], input: input)
    }
    #expect(failure?.description.hasSuffix("failed: broken") == true)
    #expect(failure?.exitCode == 1)
  }

  @Test(arguments: ["sh", "/no/such/program"])
  func `a program that is killed or cannot start has no exit code`(name: String) async {
    let failure = await #expect(throws: Program.Failure.self) {
      try await Program(name).run(["-c", "kill -KILL $$"])
    }
    #expect(failure?.exitCode == nil)
  }

  @Test func `a program that does not read is stopped at the timeout`() async {
    let failure = await #expect(throws: Program.Failure.self) {
      try await Program("sleep").run(["30"], input: input, timeout: .milliseconds(50))
    }
    #expect(failure?.description.contains("did not finish") == true)
    #expect(failure?.exitCode == nil)
  }
}
