internal import Glibc

/// Where a request is passed on to.
package struct Backend: Sendable, Equatable {
  package enum Trust: Sendable, Equatable {
    /// As the options say, with this server's certificate.
    case kubelet
    /// The same without looking at the kubelet's certificate: a user asked for that.
    case unverifiedKubelet
    /// What runs in a cluster has certificates of any kind, and is shown none.
    case anyone
  }

  package var secure: Bool
  /// An address or a name, without brackets.
  package var host: String
  package var port: Int
  package var trust: Trust

  package init(secure: Bool, host: String, port: Int, trust: Trust = .anyone) {
    self.secure = secure
    self.host = host
    self.port = port
    self.trust = trust
  }

  /// "10.0.0.1:80", "[::1]:80".
  var address: String {
    host.utf8.contains(UInt8(ascii: ":")) ? "[\(host)]:\(port)" : "\(host):\(port)"
  }

  /// Whether something else than this machine and its links can stand behind an address. Without this rule,
  /// who may write a pod's or a node's status could make the API server talk to itself.
  static func isProxyable(_ address: String) -> Bool {
    // A NUL would end the text for C, and what follows it would go unseen.
    guard address.utf8.count <= 45, !address.utf8.contains(0) else { return false }
    var bytes = [UInt8](repeating: 0, count: 16)
    if address.utf8.contains(UInt8(ascii: ":")) {
      guard inet_pton(AF_INET6, address, &bytes) == 1 else { return false }
      let mapped: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF]
      if bytes.starts(with: mapped) { return isProxyable(ipv4: Array(bytes[12...])) }
      let isUnspecifiedOrLoopback = bytes.dropLast().allSatisfy { $0 == 0 } && bytes[15] <= 1
      return !isUnspecifiedOrLoopback && bytes[0] != 0xFF && !(bytes[0] == 0xFE && bytes[1] & 0xC0 == 0x80)
    }
    guard inet_pton(AF_INET, address, &bytes) == 1 else { return false }
    return isProxyable(ipv4: Array(bytes[..<4]))
  }

  private static func isProxyable(ipv4 bytes: [UInt8]) -> Bool {
    if bytes.allSatisfy({ $0 == 0 }) || bytes.allSatisfy({ $0 == 0xFF }) { return false }
    return bytes[0] != 127 && bytes[0] & 0xF0 != 0xE0 && !(bytes[0] == 169 && bytes[1] == 254)
  }
}
