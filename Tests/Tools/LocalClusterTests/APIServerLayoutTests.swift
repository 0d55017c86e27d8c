import StoreConfiguration
import Testing

@testable import LocalCluster
@testable import LocalNodes

@Suite("The addresses of the API servers")
struct APIServerLayoutTests {
  private let api = KubernetesConfiguration(
    address: Address(host: "127.0.0.1", port: 6443),
    replicas: ["127.0.0.1:16443", "localhost:26443", "0.0.0.0:36443", "192.0.2.1:443"].compactMap {
      Address($0)
    })

  @Test("given simulated nodes, then they are as configured")
  func simulated() {
    let layout = APIServerLayout(api, plan: nil)

    #expect(layout.listening == api.replicas)
    #expect(layout.advertised == api.replicas)
  }

  @Test("given real nodes, then those on loopback move to the bridge, and nodes can reach all")
  func real() throws {
    let plan = try AddressPlan.choose(.init(), previous: nil, fixedServices: nil, routes: [])

    let layout = APIServerLayout(api, plan: plan)

    #expect(
      layout.listening.map(\.description) == [
        "172.30.0.2:16443", "172.30.0.3:16443", "0.0.0.0:36443", "192.0.2.1:443",
      ])
    #expect(layout.advertised.map(\.host) == ["172.30.0.2", "172.30.0.3", "172.30.0.4", "192.0.2.1"])
  }
}
