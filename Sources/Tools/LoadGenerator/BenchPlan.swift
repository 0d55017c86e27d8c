package import EtcdClient
package import NIOCore
package import StoreAdministration

/// What a benchmark does: the command line, checked.
package struct BenchPlan: Sendable {
  package enum Workload: String, Sendable, CaseIterable {
    case put, range, txn, watch, mixed, lease
  }

  package enum KeyDistribution: String, Sendable, CaseIterable {
    case sequential, uniform, zipfian
  }

  package enum Consistency: String, Sendable, CaseIterable {
    case linearizable, serializable
  }

  package enum Extent: Hashable, Sendable {
    /// How long to measure.
    case duration(TimeAmount)
    /// How many operations to measure.
    case total(Int)
  }

  package static let minKeySize = KeyChooser.smallestKey

  var workload: Workload
  var store: StoreAccess
  /// Connection i goes to endpoint i modulo their number, and on to the next one when it ends.
  var connections: Int
  /// Each has at most one operation under way, on a connection that stays its own.
  var clients: Int
  var watchers: Int
  /// Operations that arrive per second, however slow the responses are; nil is a closed loop.
  var rate: Double?
  var keySize: Int
  var valueSize: Int
  var keys: Int
  var distribution: KeyDistribution
  var consistency: Consistency
  /// Reads among mixed operations, 0…1.
  var readRatio: Double
  var extent: Extent
  var warmup: TimeAmount
  var timeout: TimeAmount
  var threads: Int
  var seed: UInt64
  var preloads: Bool
  /// What the endpoints have said about themselves, for the report.
  var identities: [StoreIdentity] = []

  package init(
    workload: Workload, store: StoreAccess, connections: Int, clients: Int, watchers: Int, rate: Double?,
    keySize: Int, valueSize: Int, keys: Int, distribution: KeyDistribution, consistency: Consistency,
    readRatio: Double, extent: Extent, warmup: TimeAmount, timeout: TimeAmount, threads: Int, seed: UInt64,
    preloads: Bool
  ) {
    self.workload = workload
    self.store = store
    self.connections = connections
    self.clients = clients
    self.watchers = watchers
    self.rate = rate
    self.keySize = keySize
    self.valueSize = valueSize
    self.keys = keys
    self.distribution = distribution
    self.consistency = consistency
    self.readRatio = readRatio
    self.extent = extent
    self.warmup = warmup
    self.timeout = timeout
    self.threads = threads
    self.seed = seed
    self.preloads = preloads
  }

  package func measuring(_ identities: [StoreIdentity]) -> BenchPlan {
    var plan = self
    plan.identities = identities
    return plan
  }

  /// "tern" or "etcd", or "?" unless all endpoints that have responded are the same.
  var product: String {
    let products = Set(identities.compactMap(\.product))
    return products.count == 1 ? products.map(\.rawValue)[0] : "?"
  }

  var needsPreload: Bool {
    switch workload {
    case .range, .mixed: preloads
    case .put, .txn, .watch, .lease: false
    }
  }
}

/// What is counted and timed apart.
enum Operation: Int, Sendable, CaseIterable {
  case put, range, txn, leaseGrant, leaseRevoke, watchEvent

  var name: String {
    switch self {
    case .put: "put"
    case .range: "range"
    case .txn: "txn"
    case .leaseGrant: "lease grant"
    case .leaseRevoke: "lease revoke"
    case .watchEvent: "watch event"
    }
  }
}
