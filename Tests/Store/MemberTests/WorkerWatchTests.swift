import Glibc
import Host
import Testing

@testable import Member

@Suite struct WorkerWatchTests {
  @Test func `one long job silences the process, and idleness and short jobs do not`() throws {
    var ends: [Int32] = [-1, -1]
    try #require(pipe(&ends) == 0 && fcntl(ends[0], F_SETFL, O_NONBLOCK) == 0)
    defer { for end in ends { close(end) } }
    var bytes = [UInt8](repeating: 0, count: 64)
    let heartbeat = Heartbeat(descriptor: ends[1])
    let (watch, timer) = (WorkerWatch(heartbeat: heartbeat), heartbeat.makePulse())

    for _ in 0..<5 { timer.beat() }
    #expect(read(ends[0], &bytes, 64) == 5)

    for _ in 0..<5 { watch.run { timer.beat() } }
    #expect(read(ends[0], &bytes, 64) == 5)

    watch.run { for _ in 0..<5 { timer.beat() } }
    #expect(read(ends[0], &bytes, 64) == 1)

    timer.beat()
    withExtendedLifetime(watch) { #expect(read(ends[0], &bytes, 64) == 1) }
  }
}
