import Glibc
import TLS
import Testing

@Suite struct WatchedFilesTests {
  @Test func `a pipe is read once, and its end is not a change`() throws {
    var ends: [Int32] = [0, 0]
    try #require(pipe(&ends) == 0)
    defer { close(ends[0]) }
    try #require(write(ends[1], "token", 5) == 5)
    close(ends[1])
    let path = "/dev/fd/\(ends[0])"
    var watched = try WatchedFiles([path]) { $0[path] ?? [] }

    let changes = try (0..<3).map { _ in try watched.poll { _ in } }

    #expect(changes == [false, false, false])
    #expect(watched.value == Array("token".utf8))
  }
}
