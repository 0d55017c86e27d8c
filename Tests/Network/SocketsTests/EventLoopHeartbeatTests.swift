import Glibc
import Host
import NIOCore
import NIOPosix
import Testing

@testable import Sockets

@Suite struct EventLoopHeartbeatTests {
  @Test func `a loop counts until it is shut down`() async throws {
    var ends: [Int32] = [-1, -1]
    try #require(pipe(&ends) == 0 && fcntl(ends[0], F_SETFL, O_NONBLOCK) == 0)
    defer { for end in ends { close(end) } }
    var bytes = [UInt8](repeating: 0, count: 64)
    let (heartbeat, group) = (Heartbeat(descriptor: ends[1]), MultiThreadedEventLoopGroup(numberOfThreads: 1))
    let own = heartbeat.makePulse()

    group.join(heartbeat)
    try await group.next().submit { for _ in 0..<3 { own.beat() } }.get()
    #expect(read(ends[0], &bytes, 64) < 3)
    try await group.shutdownGracefully()
    _ = read(ends[0], &bytes, 64)
    for _ in 0..<3 { own.beat() }

    #expect(read(ends[0], &bytes, 64) == 3)
  }
}
