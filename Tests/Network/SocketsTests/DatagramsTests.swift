import NIOCore
import NIOPosix
import Sockets
import Testing

@Suite struct DatagramsTests {
  @Test func `a response that cannot be sent does not keep the next one from its client`() async throws {
    let bootstrap = { DatagramBootstrap(group: MultiThreadedEventLoopGroup.singleton) }
    let server = try await bootstrap().bind(host: "127.0.0.1", port: 0).get()
    defer { server.close(promise: nil) }
    let client = try await bootstrap().bind(host: "127.0.0.1", port: 0) { channel in
      channel.eventLoop.makeCompletedFuture {
        try NIOAsyncChannel<AddressedEnvelope<ByteBuffer>, Never>(wrappingChannelSynchronously: channel)
      }
    }
    let timeout = client.channel.eventLoop.scheduleTask(in: .seconds(30)) {
      client.channel.close(promise: nil)
    }
    defer { timeout.cancel() }
    // The kernel sends nothing to port 0.
    let addresses = [
      try SocketAddress(ipAddress: "127.0.0.1", port: 0), try #require(client.channel.localAddress),
    ]

    try await server.eventLoop.submit {
      for address in addresses { DatagramSender(server).send(ByteBuffer(bytes: [1, 2]), to: address) }
    }.get()

    let received = try await client.executeThenClose { inbound, _ in try await inbound.first { _ in true } }
    #expect(received?.data == ByteBuffer(bytes: [1, 2]) && server.isActive)
  }
}
