import NIOCore
import NIOEmbedded
import Testing

@testable import HTTP

@Suite struct HTTP1ServerHandlerTests {
  @Test(arguments: [WebDrain.announce, .release])
  func `an idle connection that drains outlasts the pause of a busy client, and then closes`(drain: WebDrain)
    throws
  {
    let channel = EmbeddedChannel()
    try channel.pipeline.syncOperations.addHandler(HTTP1ServerHandler(.plain(on: channel)))
    try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 1)).wait()

    channel.pipeline.fireUserInboundEventTriggered(drain)

    channel.embeddedEventLoop.advanceTime(by: .milliseconds(600))
    #expect(channel.isActive)
    channel.embeddedEventLoop.advanceTime(by: .milliseconds(300))
    #expect(!channel.isActive)
  }
}
