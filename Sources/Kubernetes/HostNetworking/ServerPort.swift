/// The default ports of Tern's servers on a machine.
package enum ServerPort: Int, CaseIterable, Sendable {
  case dns = 1053
  case storeClient = 2379
  case storePeer = 2380
  case storeMetrics = 2381
  case apiServer = 6443
  case floatingAddress = 8443
  case secondElection = 8444
  case overlay = 8472
  case dnsMetrics = 9153
  case kubeletHealth = 10248
  case proxyMetrics = 10249
  case kubelet = 10250
  case proxyHealth = 10256
  case controllerManager = 10257
  case cloudControllerManager = 10258
  case scheduler = 10259
  /// Tern's cloud controller manager, where the cloud's own needs the usual port.
  case secondCloudControllerManager = 10261
}
