package import EtcdClient
package import StoreConfiguration

extension Endpoint {
  package init(_ url: MemberURL) {
    // No certificate is valid for a wildcard address.
    let host = url.usesTLS && url.address.isWildcard ? "localhost" : url.address.host
    self.init(host: host, port: url.address.port, usesTLS: url.usesTLS)
  }
}
