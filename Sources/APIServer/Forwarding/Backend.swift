internal import KubeObject
internal import Primitives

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
  package var address: String {
    HostText.joined(host, port: port)
  }

  /// Returns the address if something other than this machine and its links can stand behind it. Otherwise, whoever
  /// may write a pod's or a node's status could make the API server talk to itself.
  ///
  /// The result is in canonical form, because the C library reads 0177.0.0.1 as 127.0.0.1.
  static func proxyable(_ address: String) -> String? {
    guard let address = IPAddress(address)?.unmapped, address.isGlobalUnicast else { return nil }
    return address.text
  }
}
