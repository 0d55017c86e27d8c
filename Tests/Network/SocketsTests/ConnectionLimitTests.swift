import NIOCore
import NIOEmbedded
import Testing

@testable import Sockets

struct ConnectionLimitTests {
  /// A listening channel whose connections share its event loop and its clock.
  private final class Listener {
    let loop = EmbeddedEventLoop()
    let limit: ConnectionLimit
    let socket: EmbeddedChannel
    var connections: [EmbeddedChannel] = []

    init(maximum: Int) {
      limit = ConnectionLimit(maximum: maximum)
      socket = EmbeddedChannel(handler: AcceptLimiter(limit), loop: loop)
    }

    func accept(_ count: Int, busy: Bool = false, from address: String = "127.0.0.1") throws {
      for _ in 0..<count {
        let connection = EmbeddedChannel(loop: loop)
        connection.connect(to: try SocketAddress(ipAddress: address, port: 1), promise: nil)
        connections.append(connection)
        socket.pipeline.fireChannelRead(connection)
        if busy { limit.slot(of: connection)?.markBusy() }
        loop.advanceTime(by: .milliseconds(100))
      }
    }

    var open: [Int] { connections.indices.filter { connections[$0].isActive } }

    deinit {
      for channel in connections + [socket] { _ = try? channel.finish(acceptAlreadyClosed: true) }
    }
  }

  @Test func `a flood of unused connections spares the oldest and the newest`() throws {
    let listener = Listener(maximum: 5)

    try listener.accept(100)

    #expect(listener.open == [0, 1, 97, 98, 99])
  }

  @Test func `a flood from one address spares the unused connection of another`() throws {
    let listener = Listener(maximum: 5)
    try listener.accept(10)
    try listener.accept(1, from: "127.0.0.2")

    try listener.accept(100)

    #expect(listener.open.contains(10) && listener.open.count == 5)
  }

  @Test func `a new connection is closed while all are busy, and admitted once one has closed`() throws {
    let listener = Listener(maximum: 2)
    try listener.accept(3, busy: true)
    #expect(listener.open == [0, 1])

    listener.connections[0].close(promise: nil)
    listener.loop.run()
    try listener.accept(1)

    #expect(listener.open == [1, 3])
  }

  @Test func `the connection that has been idle longest makes room, but not one between two requests`() throws
  {
    let listener = Listener(maximum: 3)
    try listener.accept(3, busy: true)
    listener.limit.slot(of: listener.connections[2])?.markIdle()
    listener.loop.advanceTime(by: .milliseconds(100))
    listener.limit.slot(of: listener.connections[0])?.markIdle()
    try listener.accept(1)
    #expect(listener.open == [0, 1, 2])

    listener.loop.advanceTime(by: .seconds(2))
    try listener.accept(1)

    #expect(listener.open == [0, 1, 4])
  }

  @Test func `a connection that becomes busy before its eviction stays open`() throws {
    let listener = Listener(maximum: 1)
    try listener.accept(1)
    let newcomer = EmbeddedChannel(loop: listener.loop)
    listener.connections.append(newcomer)

    #expect(listener.limit.admit(newcomer, now: listener.loop.now))
    listener.limit.slot(of: listener.connections[0])?.markBusy()
    listener.loop.run()

    #expect(listener.connections[0].isActive)
  }
}
