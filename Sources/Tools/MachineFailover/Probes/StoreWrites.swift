import EtcdAPI
import EtcdClient
import FailoverTest
import Host
import SwiftProtobuf
import Synchronization

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// Clients of the store that know all members, and put a new key with each write.
final class StoreWrites: Sendable {
  private static let writers = 2
  /// In seconds. It outlasts any run, and leaves time to look at the keys of one that has lost a write.
  private static let timeToLive: Int64 = 30 * 86400

  private let store: StoreAccess
  private let prefix = "failover/\(UInt64.random(in: .min ... .max))/"
  /// The keys have it. A put that a partition has held back may arrive after the cleanup, and is then refused.
  private let lease = Mutex<Int64?>(nil)
  private let acknowledged = Mutex<Set<String>>([])

  init(store: StoreAccess) { self.store = store }

  private var end: Data { KeySpan.end(ofPrefix: Data(prefix.utf8)) }

  func startWriters() async throws -> Probe {
    let id = try await leaseID()
    var clients: [EtcdClient] = []
    for index in 0..<Self.writers {
      let options = store.options(ofWriter: index, pings: true)
      clients.append(try await EtcdClient.make(endpoints: store.endpoints, options: options))
    }
    let probe = Probe(clients: clients.count)
    for (index, client) in clients.enumerated() {
      probe.keepTrying(client: index) { [self] in
        let key = "\(prefix)\(index)/\(Int64(Clocks.uptime / .microseconds(1)))"
        _ = try await client.put(Data(key.utf8), Data(), lease: id)
        acknowledged.withLock { _ = $0.insert(key) }
      }
      probe.onStop { await client.shutdown() }
    }
    return probe
  }

  /// All rounds share one lease.
  private func leaseID() async throws -> Int64 {
    if let id = lease.withLock({ $0 }) { return id }
    let id = try await withClient("grant a lease") { try await $0.leaseGrant(timeToLive: Self.timeToLive).id }
    lease.withLock { $0 = id }
    return id
  }

  func verify() async throws -> MachineReport.Writes {
    var found: Set<String> = []
    var request = Etcdserverpb_RangeRequest()
    (request.key, request.rangeEnd, request.limit) = (Data(prefix.utf8), end, 5000)
    while true {
      let page = try await withClient("read the keys under \(prefix)") { try await $0.range(request) }
      found.formUnion(page.kvs.map { String(decoding: $0.key, as: UTF8.self) })
      guard page.more, let last = page.kvs.last else { break }
      request.key = last.key + [0]
    }
    return MachineReport.Writes(acknowledged: acknowledged.withLock { $0 }, found: found)
  }

  func delete() async throws {
    guard let id = lease.withLock({ $0 }) else { return }
    try await withClient("delete the keys under \(prefix)") { client in
      // An earlier attempt may have succeeded without a response.
      if try await client.leaseTimeToLive(id).ttl >= 0 { _ = try await client.leaseRevoke(id) }
    }
  }

  private func withClient<Value>(
    _ action: String, _ body: (EtcdClient) async throws -> Value
  ) async throws -> Value {
    let client = try await EtcdClient.make(endpoints: store.endpoints, options: store.options)
    defer { Task { await client.shutdown() } }
    return try await retry(action, upTo: .seconds(10)) { try await body(client) }
  }
}
