import Glibc
import Host
import Testing

@Suite("Blocking work")
struct BlockingThreadTests {
  @Test("given more blocked jobs than CPUs, then the task that they wait for still runs")
  func tasksGoOn() async throws {
    var ends: [Int32] = [-1, -1]
    try #require(pipe(&ends) == 0)
    let (readEnd, writeEnd) = (ends[0], ends[1])
    defer { close(readEnd) }
    let count = sysconf(Int32(_SC_NPROCESSORS_ONLN)) + 1
    let (starts, started) = AsyncStream<Void>.makeStream()
    let jobs = (0..<count).map { _ in
      Task {
        try await BlockingThread.run {
          started.yield()
          var waiting = pollfd(fd: readEnd, events: Int16(POLLIN), revents: 0)
          return poll(&waiting, 1, 30_000)
        }
      }
    }

    for await _ in starts.prefix(count) {}
    _ = write(writeEnd, "x", 1)
    close(writeEnd)

    for job in jobs { #expect(try await job.value == 1) }
  }
}
