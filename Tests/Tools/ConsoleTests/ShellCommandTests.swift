import Console
import Glibc
import Testing

struct ShellCommandTests {
  private static let words = [
    "--endpoints=" + (1...5).map { "https://master-\($0).example.com:2379" }.joined(separator: ","),
    "/home/a user/it's here/" + String(repeating: "it's a long path/", count: 6), "", "$HOME;`id`*", "a\\b",
  ]

  private func output(of script: String) throws -> String {
    let pipe = try #require(popen(script, "r"))
    defer { pclose(pipe) }
    var bytes = [UInt8](repeating: 0, count: 4096)
    let count = fread(&bytes, 1, bytes.count, pipe)
    return String(decoding: bytes[..<count], as: UTF8.self)
  }

  @Test(arguments: 20...45)
  func aShellReadsTheSameWordsAtAnyWidth(width: Int) throws {
    let lines = ShellCommand(["printf", "[%s]"] + Self.words).lines(width: width, indent: "  ")

    #expect(try output(of: lines.joined(separator: "\n")) == Self.words.map { "[\($0)]" }.joined())
    #expect(lines.allSatisfy { $0.count <= width })
  }

  @Test func aLongListEndsItsLinesAfterCommas() {
    let command = ShellCommand(["--endpoints=host-a:2379,host-b:2379,host-c:2379"])

    #expect(command.lines(width: 44) == ["--endpoints=host-a:2379,host-b:2379,\\", "host-c:2379"])
  }

  @Test func aLineEndsBetweenWords() {
    let command = ShellCommand(["etcdctl", "--endpoints=127.0.0.1:2379", "put", "hello", "world"])

    #expect(command.lines(width: 50) == ["etcdctl --endpoints=127.0.0.1:2379 put hello world"])
    #expect(
      command.lines(width: 34) == ["etcdctl \\", "  --endpoints=127.0.0.1:2379 put \\", "  hello world"])
  }
}
