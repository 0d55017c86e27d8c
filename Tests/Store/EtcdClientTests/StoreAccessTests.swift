import EtcdClient
import NIOCore
import Testing

@Suite struct StoreAccessTests {
  @Test func `A sole member gets most of a call's time to accept a connection`() throws {
    let options = StoreAccess(endpoints: try Endpoint.list(parsing: "a:1")).options
    let timeout = try #require(options.timeout)

    #expect(options.connectTimeout * 2 > timeout && options.connectTimeout < timeout)
  }

  @Test func `One of several members is given up after the default time`() throws {
    let options = StoreAccess(endpoints: try Endpoint.list(parsing: "a:1,b:1")).options

    #expect(options.connectTimeout == ClientOptions().connectTimeout)
  }
}
