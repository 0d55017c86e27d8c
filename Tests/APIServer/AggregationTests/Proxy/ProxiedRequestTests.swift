import Forwarding
import HTTP
import KubeAccess
import Testing

@testable import Aggregation

@Suite struct ProxiedRequestTests {
  private func proxied(_ path: String, rest: String = "", user: String = "a", headers: WebHeaders = [:])
    -> ProxiedRequest
  {
    ProxiedRequest(
      WebRequest(method: "GET", path: "/apis/g/v1/" + path + rest, headers: headers), query: [],
      user: UserInfo(name: user), isWatch: false, rest: rest)
  }

  @Test func `a path that another server could read differently is refused`() {
    let accepted = [proxied("as/"), proxied("as/%2A/x.y%7Cz"), proxied("as/a/proxy", rest: "//b%2Fc")]
    let refused = ["as/a%2Fb", "n%61mespaces/n/as", "namespaces//as", "as/../bs", "as/%2e", "as/%"].map {
      proxied($0)
    }
    let all = accepted + refused + [proxied("as/a/proxy", rest: "/..%2Fb")]

    let targets = all.compactMap { try? $0.target() }

    #expect(targets == accepted.map(\.request.path))
  }

  @Test func `headers that aggregated servers trust are removed, whatever their names`() throws {
    var trusted = RequestHeaderOptions()
    (trusted.usernameHeaders, trusted.extraHeaderPrefixes) = (["X-User"], ["X-More-"])
    let request = proxied(
      "as", headers: ["x-user": "b", "x-more-c": "b", "x-remote-uid": "b", "accept": "b"])

    let headers = try request.headers(for: Backend(secure: true, host: "", port: 1), trusted: trusted)

    #expect(headers.fields.filter { $0.value == "b" }.map(\.name) == ["accept"])
  }

  @Test func `a name that HTTP would change is refused`() {
    let sent = ["ad min", "ad\nmin", " admin", "admin ", "admin\t"].filter {
      (try? ProxiedRequest.headers(of: UserInfo(name: $0))) != nil
    }

    #expect(sent == ["ad min"])
  }
}
