import Testing

@testable import StoreMonitor

struct EndpointPolicyTests {
  /// Returns the chosen host and port, or the reason.
  private func choice(_ urls: [String], seeds: [String] = ["a:1"], tls: Bool = false) -> String {
    switch EndpointPolicy(seeds: seeds, requiresTLS: tls).choose(from: urls) {
    case .success(let endpoint): "\(endpoint)"
    case .failure(let problem): problem.text
    }
  }

  @Test func `with TLS the first https URL is taken, and otherwise the first`() {
    let urls = ["unix://b", "http://b:1", "https://b:2", "https://b:3"]

    #expect(choice(urls, tls: true) == "b:2")
    #expect(choice(urls) == "b:1")
  }

  @Test(arguments: ["http://b:1", "b:1"])
  func `with TLS a member without an https URL is skipped`(url: String) {
    #expect(choice([url], tls: true).hasPrefix("not asked: its client URL b:1 has no TLS"))
  }

  @Test func `a seed is not skipped for the scheme that it advertises`() {
    #expect(choice(["http://a:1"], tls: true) == "a:1")
  }

  @Test(arguments: [
    "localhost", "LocalHost.", "b.localhost", "127.0.0.1", "127.8.9.1", "0.0.0.0", "[::1]", "[::]",
    "[0:0:0:0:0:0:0:1]", "[::ffff:127.0.0.1]",
  ])
  func `a loopback or wildcard host is taken only if a seed is local`(host: String) {
    let url = "http://\(host):2"

    #expect(choice([url]).hasSuffix("would lead to this machine; add its address to --endpoints"))
    #expect(choice([url, "http://b:1"]) == "b:1")
    #expect(choice([url], seeds: ["a:1", "127.0.0.1:1"]) == "\(host):2")
  }

  @Test(arguments: ["10.0.0.127:1", "127.example:1", "localhost.example:1", "[fd00::1]:1"])
  func `a host that only looks local is taken`(endpoint: String) {
    #expect(choice(["http://\(endpoint)"]) == endpoint)
  }

  @Test func `a member without URLs has not started`() {
    #expect(choice([]) == "it has not started, or has no client URL")
  }
}
