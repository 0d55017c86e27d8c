internal import Glibc
internal import NIOCore
internal import Primitives

/// Why an address cannot be listened on, with the advice that fits the cause. The system's error names no address.
package struct BindError: Error, CustomStringConvertible {
  package let description: String

  package init(_ error: any Error, address: String) {
    if case SocketAddressError.unknown = error {
      description = "the host of \(address) does not resolve (correct it, or use an IP address)"
      return
    }
    description =
      switch (error as? IOError)?.errnoCode {
      case EADDRINUSE: "\(address) is already in use (`ss -ltnp` shows the process that uses the port)"
      case EADDRNOTAVAIL:
        "\(address) is not an address of this machine (compare it with `ip address`; its link may not be up yet)"
      case EACCES where !address.contains("/"):
        "permission denied for \(address) (a port below 1024 needs root or CAP_NET_BIND_SERVICE)"
      case EAFNOSUPPORT: "this machine lacks the IP version of \(address)"
      case let code?: "\(address): \(errnoText(code))"
      case nil: "\(address): \(error)"
      }
  }

  package init(_ error: any Error, host: String, port: Int) {
    self.init(error, address: HostText.joined(host, port: port))
  }
}
