import HTTP
import Testing

@testable import Dashboard

@Suite struct AccessPolicyTests {
  private let policy = AccessPolicy(token: "secret", hostNames: ["Tern.example"])

  private func request(host: String = "localhost:80", _ headers: WebHeaders = [:]) -> WebRequest {
    WebRequest(method: "GET", path: "/", headers: headers, authority: host)
  }

  @Test(arguments: ["localhost", "LOCALHOST:9", "127.0.0.1:8080", "[::1]", "[::1]:8080", "tern.example:443"])
  func `localhost, IP addresses and named hosts are accepted on any port`(host: String) {
    #expect(throws: Never.self) { try policy.checkSite(of: request(host: host)) }
  }

  @Test func `a host that is named with a port is accepted`() {
    let policy = AccessPolicy(token: "secret", hostNames: ["tern.example:8443"])
    #expect(throws: Never.self) { try policy.checkSite(of: request(host: "tern.example:8443")) }
  }

  @Test(arguments: [
    "", ":", "[", "[]", "::1", "other.example", "localhost.other.example", "127.0.0.1.other.example:80",
    "localhost:80@other.example", "localhost:80:80",
  ])
  func `other hosts are refused`(host: String) {
    #expect(throws: Refusal.self) { try policy.checkSite(of: request(host: host)) }
  }

  @Test(arguments: [
    "null", "", "http://other.example", "http://localhost:81", "http://localhost:80.other.example",
  ])
  func `an origin other than the host is refused`(origin: String) throws {
    try policy.checkSite(of: request(["origin": "http://localhost:80"]))

    #expect(throws: Refusal.self) { try policy.checkSite(of: request(["origin": origin])) }
  }

  @Test(arguments: ["", "secret", "Bearer ", "Bearer secre", "Bearer secreT", "Bearer secrets"])
  func `only the exact token is accepted`(authorization: String) throws {
    try policy.checkToken(of: request(["authorization": "Bearer secret"]))

    #expect(throws: Refusal.self) { try policy.checkToken(of: request(["authorization": authorization])) }
  }

  @Test func `each token is new and has 128 bits`() {
    let tokens = Set((0..<20).map { _ in AccessPolicy.makeToken() })

    #expect(tokens.count == 20)
    #expect(tokens.allSatisfy { $0.count == 32 && $0.allSatisfy(\.isHexDigit) })
  }
}
