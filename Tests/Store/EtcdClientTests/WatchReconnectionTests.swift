import EtcdClient
import NIOCore
import Testing

@Suite struct WatchReconnectionTests {
  @Test("the first new stream opens at once, and later ones after a delay that doubles up to a second")
  func delays() {
    var reconnection = WatchReconnection()
    let delays: [Int64] = (0..<9).map { _ in reconnection.recordFailure().nanoseconds / 1_000_000 }
    #expect(delays == [0, 20, 40, 80, 160, 320, 640, 1000, 1000])
  }

  @Test("the endpoint that failed is avoided until a stream works")
  func avoidance() {
    var reconnection = WatchReconnection()
    reconnection.endpoint = 2
    _ = reconnection.recordFailure()
    #expect(reconnection.avoidedEndpoint == 2)
    reconnection.recordSuccess()
    #expect(reconnection.avoidedEndpoint == nil)
    #expect(reconnection.failures == 0)
  }
}
