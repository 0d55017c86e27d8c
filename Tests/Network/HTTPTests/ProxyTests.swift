import HTTP
import Testing

@Suite struct ProxyTests {
  @Test func `NO_PROXY exempts names, domains, addresses, networks and ports, and loopback is always direct`()
    throws
  {
    let variables = [
      "HTTPS_PROXY": "proxy:3128",
      "no_proxy":
        "A.test, .b.test,*.c.test,,d.test:8443,e.test:443,10.0.0.0/9,192.0.2.1,fd00::/8,[2001:db8::1]:443,2.2",
    ]
    let settings = ProxySettings { variables[$0] }

    let direct =
      "a.test X.A.test x.b.test x.c.test e.test 10.127.0.1 ::ffff:10.0.0.1 192.0.2.1 fd12::1 2001:db8::1"
    for host in (direct + " localhost 127.0.0.2 ::1").split(separator: " ") {
      #expect(try settings.proxy(host: String(host), port: 443, secure: true) == nil, "\(host)")
    }
    for host in ["xa.test", "b.test", "c.test", "d.test", "10.128.0.1", "192.0.2.2", "fe00::1", "253.0.0.1"] {
      #expect(try settings.proxy(host: host, port: 443, secure: true)?.port == 3128, "\(host)")
    }
  }

  @Test func `each scheme has its variable, and upper case comes first`() throws {
    func proxy(_ variables: [String: String], secure: Bool = true) throws -> String? {
      try ProxySettings { variables[$0] }.proxy(host: "a.test", port: 1, secure: secure)?.host
    }

    #expect(try proxy(["HTTPS_PROXY": "upper", "https_proxy": "lower"]) == "upper")
    #expect(try proxy(["HTTPS_PROXY": "", "https_proxy": "lower"]) == "lower")
    #expect(try proxy(["HTTP_PROXY": "plain"]) == nil)
    #expect(try proxy(["HTTP_PROXY": "plain"], secure: false) == "plain")
    #expect(try proxy(["HTTPS_PROXY": "upper", "NO_PROXY": "*"]) == nil)
    let error = #expect(throws: WebError.self) { try proxy(["HTTPS_PROXY": "ftp://u:p@a"]) }
    let reason: String? = if case .connect(let failure)? = error { failure.description } else { nil }
    #expect(reason == "HTTPS_PROXY " + Proxy.urlAdvice)
  }

  @Test func `a URL has a default port and percent-encoded credentials`() throws {
    let proxy = try #require(Proxy(url: "https://u:p%40+@[fd00::1]/"))

    #expect(proxy.host == "fd00::1" && proxy.port == 443)
    #expect(proxy.authorization == "Basic dTpwQCs=")
    for url in ["", "http://", "a:b", "a:70000", "http://[::1", "a b"] { #expect(Proxy(url: url) == nil) }
  }

  @Test func `CONNECT needs a complete 200, and a host cannot add a header`() throws {
    let proxy = try #require(Proxy(url: "proxy"))
    func step(after pieces: String...) -> ProxyHandshake.Step? {
      var handshake = ProxyHandshake(proxy, host: "a.test", port: 443)
      return pieces.map { handshake.receive(Array($0.utf8)) }.last
    }

    #expect(step(after: "HTTP/1.0 200 OK\r\n") == .wait)
    #expect(step(after: "HTTP/1.0 200 OK\r\nVia: a\r\n\r", "\n") == .established)
    #expect(step(after: "HTTP/1.1 407 Who\r\n\r\nbody") == .failed(#"it responded with "HTTP/1.1 407 Who""#))
    #expect(step(after: String(repeating: "a", count: 65_537)) == .failed("its response is too long"))
    #expect(ProxyHandshake(proxy, host: "a\r\nb", port: 1).opening == .failed("the host name is not valid"))
  }

  @Test func `SOCKS5 logs in, and leaves the name to the proxy`() throws {
    var handshake = ProxyHandshake(try #require(Proxy(url: "socks5://u:p@proxy")), host: "a", port: 443)
    let replies: [[UInt8]] = [[5, 2], [1, 0], [5, 0, 0, 1, 0, 0, 0, 0, 0], [0]]

    let steps = [handshake.opening] + replies.map { handshake.receive($0) }

    let expected: [ProxyHandshake.Step] = [
      .send([5, 2, 0, 2]), .send([1, 1, 117, 1, 112]), .send([5, 1, 0, 3, 1, 97, 1, 187]), .wait,
      .established,
    ]
    #expect(steps == expected)
  }
}
