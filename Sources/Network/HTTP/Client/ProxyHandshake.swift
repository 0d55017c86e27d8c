/// Asks a proxy for a tunnel, by CONNECT (RFC 9110 §9.3.6) or SOCKS5 (RFC 1928 and RFC 1929). It does no I/O.
package struct ProxyHandshake {
  package enum Step: Equatable {
    case send([UInt8])
    case wait
    case established
    case failed(String)
  }

  /// The reply that is awaited.
  private enum Phase {
    case response, socksMethod, socksLogin, socksConnection
  }

  private static let maxReplyBytes = 64 << 10

  private let proxy: Proxy
  private let host: String
  private let port: Int
  private var phase: Phase
  private var reply: [UInt8] = []

  package init(_ proxy: Proxy, host: String, port: Int) {
    self.proxy = proxy
    self.host = host
    self.port = port
    phase = proxy.scheme == .socks5 ? .socksMethod : .response
  }

  package var opening: Step {
    guard host.utf8.count <= 255, host.utf8.allSatisfy({ (0x21...0x7E).contains($0) }) else {
      return .failed("the host name is not valid")
    }
    if proxy.scheme == .socks5 { return .send(proxy.user == nil ? [5, 1, 0] : [5, 2, 0, 2]) }
    let target = Proxy.authority(host, port)
    let login = proxy.authorization.map { "Proxy-Authorization: \($0)\r\n" } ?? ""
    return .send(
      Array("CONNECT \(target) HTTP/1.1\r\nHost: \(target)\r\nUser-Agent: tern\r\n\(login)\r\n".utf8))
  }

  /// The client speaks first in the tunnel, so no bytes that matter follow a reply.
  package mutating func receive(_ bytes: [UInt8]) -> Step {
    for byte in bytes {
      reply.append(byte)
      guard reply.count <= Self.maxReplyBytes else { return .failed("its response is too long") }
      let step = reply.count < 2 ? .wait : advance()
      if step == .wait { continue }
      reply = []
      return step
    }
    return .wait
  }

  private mutating func advance() -> Step {
    switch phase {
    case .response:
      let end = reply.reversed()
      guard end.starts(with: [10, 13, 10]) || end.starts(with: [10, 10]) else { return .wait }
      let line = String(decoding: reply.prefix(100).prefix { $0 >= 0x20 }, as: UTF8.self)
      let words = line.split(separator: " ")
      let isGranted = line.hasPrefix("HTTP/1.") && words.count > 1 && words[1] == "200"
      return isGranted ? .established : .failed("it responded with \(line.debugDescription)")
    case .socksMethod:
      if reply == [5, 0] { return requestConnection() }
      guard reply == [5, 2], let user = proxy.user.flatMap(Self.counted),
        let password = Self.counted(proxy.password)
      else { return .failed("it does not speak SOCKS5, or needs other credentials") }
      phase = .socksLogin
      return .send([1] + user + password)
    case .socksLogin:
      return reply[1] == 0 ? requestConnection() : .failed("it refused the user and password")
    case .socksConnection:
      guard reply[1] == 0 else {
        return .failed("it refused the connection with the SOCKS5 code \(reply[1])")
      }
      guard reply.count >= 5 else { return .wait }
      let addressBytes: Int = reply[3] == 1 ? 4 : reply[3] == 4 ? 16 : 1 + Int(reply[4])
      return reply.count < 6 + addressBytes ? .wait : .established
    }
  }

  private mutating func requestConnection() -> Step {
    phase = .socksConnection
    let address = ProxySettings.address(host)
    var request: [UInt8] = [5, 1, 0]
    request.append(address == nil ? 3 : address?.count == 4 ? 1 : 4)
    request += address ?? Self.counted(host) ?? []
    request += [UInt8(truncatingIfNeeded: port >> 8), UInt8(truncatingIfNeeded: port)]
    return .send(request)
  }

  private static func counted(_ text: String) -> [UInt8]? {
    UInt8(exactly: text.utf8.count).map { [$0] + Array(text.utf8) }
  }
}
