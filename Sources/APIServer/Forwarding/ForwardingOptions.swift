package import NIOCore
package import PKI
package import TLS

/// How an API server reaches the kubelets of its nodes.
package struct ForwardingOptions: Sendable {
  /// Every type there is. Upstream begins with the host name, which on most networks does not resolve.
  package static let defaultAddressTypes = [
    "InternalIP", "Hostname", "InternalDNS", "ExternalDNS", "ExternalIP",
  ]

  /// --kubelet-certificate-authority; nil: any certificate is taken, as upstream does.
  package var kubeletCAs: [Certificate]?
  /// --kubelet-client-certificate: whom a kubelet sees.
  package var kubeletIdentity: TLSIdentity?
  /// --kubelet-preferred-address-types: the first that a node has is used.
  package var addressTypes = Self.defaultAddressTypes
  /// Of nodes that don't tell theirs.
  package var kubeletPort = 10250
  package var connectTimeout: TimeAmount = .seconds(30)
  /// Of a request that is passed on to a pod, a service or a node: it is held whole before it goes out.
  package var maxRequestBytes = 32 << 20
  /// Returns the IP address of a node's host name.
  var resolve: @Sendable (String) async -> String? = { await HostResolver.shared.address(of: $0) }

  package init() {}
}
