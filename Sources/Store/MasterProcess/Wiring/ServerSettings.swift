import EtcdServer
import HTTP2
import Host
import NIOCore
import StoreAuthentication
import StoreConfiguration
import TLS

extension EtcdServerConfiguration {
  /// Reads the files that `cluster` names, so that a mistake shows before any data is opened.
  init(_ cluster: ClusterConfiguration, of member: MemberConfiguration, tls: MemberTLS)
    throws(CommandFailure)
  {
    func addresses(_ urls: [MemberURL]) -> [Address] {
      let shared = urls.sharedAddresses
      return urls.filter { $0.usesTLS || !shared.contains($0.address) }.map { url in
        let tls = shared.contains(url.address) ? tls.clientOrPlain : tls.client
        precondition(!url.usesTLS || tls != nil, "an https URL has no certificate")
        return Address(host: url.address.host, port: url.address.port, tls: url.usesTLS ? tls : nil)
      }
    }
    self.init(clients: addresses(member.listenClientURLs), metrics: addresses(member.listenMetricsURLs))
    limits.allow(forElectionTimeout: cluster.timing.electionTimeout)
    limits.maxRequestBytes = cluster.limits.maxRequestBytes
    limits.maxTxnOperations = cluster.limits.maxTransactionOperations
    limits.snapshotChunkBytes = cluster.limits.snapshotChunkBytes
    gateway = cluster.gateway
    limits.quotaBytes = cluster.quotaBytes
    limits.configurationSource = cluster.isOnlyInitial ? .etcdFlags : .file(clusterID: cluster.clusterID)
    if let interval = cluster.progressNotifyInterval { limits.progressInterval = TimeAmount(interval) }
    // The upper bound keeps the sum of the two from overflowing.
    let year = Duration.seconds(365 * 86400)
    if let time = cluster.keepaliveInterval { transport.keepaliveInterval = TimeAmount(min(time, year)) }
    if let time = cluster.keepaliveTimeout { transport.keepaliveTimeout = TimeAmount(min(time, year)) }
    transport.maxConcurrentStreams = UInt32(clamping: cluster.limits.maxConcurrentStreams)
    transport.maxMessageBytes = cluster.limits.maxRequestBytes + (512 << 10)
    do {
      authenticator = try StoreAuthenticator(cluster)
    } catch {
      throw CommandFailure("\(error)", status: .configuration)
    }
  }
}
