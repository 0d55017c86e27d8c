internal import Encryption
internal import EtcdClient
internal import KubeStorage
internal import Logging
internal import NIOCore
internal import TLS

/// One of the stores of an API server. Each has its own revisions, so nothing compares those of two.
struct ConnectedStore: Sendable {
  /// 0 for the main store, and from 1 for the overrides.
  let index: Int
  let endpoints: [Endpoint]
  let client: EtcdStore
  /// The store as API objects reach it, through encryption.
  let objects: EncryptedStore
  /// The storage prefixes of the resources that were moved here. The main store holds all others.
  let prefixes: [String]
  /// The name of its check in `/readyz`, which is kube-apiserver's, or nil if it has none.
  let readinessCheck: String?

  /// Returns the main store, followed by the overrides. All are reached with the same certificates.
  static func all(
    _ options: APIServerOptions, tls: ClientTLS?, group: any EventLoopGroup, logger: Logger
  ) -> [ConnectedStore] {
    func connect(_ index: Int, _ endpoints: [Endpoint], prefixes: [String], check: String?) -> ConnectedStore
    {
      let client = EtcdStore(
        StoreAccess(endpoints: endpoints, tls: tls), on: group,
        options: EtcdStore.Options(prefix: options.storePrefix), warn: { logger.warning("\($0)") })
      return ConnectedStore(
        index: index, endpoints: endpoints, client: client,
        objects: EncryptedStore(client, prefix: options.storePrefix),
        prefixes: prefixes.map { options.storePrefix + $0.dropFirst("/registry".count) },
        readinessCheck: check)
    }
    return [connect(0, options.stores, prefixes: [], check: "etcd")]
      + options.storeOverrides.enumerated().map { index, override in
        connect(
          index + 1, override.endpoints, prefixes: override.prefixes,
          check: override.affectsReadiness ? "etcd-override-\(index)" : nil)
      }
  }
}
