/// How a host is written in a URL or before a port (RFC 3986 §3.2.2).
package enum HostText {
  /// Returns an IPv6 address in brackets, and any other host as it is.
  package static func bracketed(_ host: String) -> String {
    host.utf8.contains(UInt8(ascii: ":")) ? "[\(host)]" : host
  }

  /// Returns `host:port` or `[host]:port`, as Go's `net.JoinHostPort` does.
  package static func joined(_ host: String, port: some CustomStringConvertible) -> String {
    "\(bracketed(host)):\(port)"
  }
}
