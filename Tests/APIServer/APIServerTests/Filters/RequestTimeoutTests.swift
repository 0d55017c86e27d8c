import KubeClient
import NIOCore
import Testing

@testable import APIServer

struct RequestTimeoutTests {
  @Test func `a client waits longer than the server works on a request`() {
    #expect(KubeClient.defaultTimeout > Duration.nanoseconds(RequestPipeline.maxTimeout.nanoseconds))
  }
}
