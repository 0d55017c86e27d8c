import EtcdAPI
import EtcdClient
import FailoverTest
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

  private let store: StoreAccess
  private let prefix = "failover/\(UInt64.random(in: .min ... .max))/"
  private let acknowledged = Mutex<Set<String>>([])

  init(store: StoreAccess) { self.store = store }

  private var end: Data { KeySpan.end(ofPrefix: Data(prefix.utf8)) }

  func startWriters() async throws -> Probe {
    var clients: [EtcdClient] = []
    for index in 0..<Self.writers {
      let options = store.options(ofWriter: index, pings: true)
      clients.append(try await EtcdClient.make(endpoints: store.endpoints, options: options))
    }
    let probe = Probe(clients: clients.count)
    for (index, client) in clients.enumerated() {
      probe.keepTrying(client: index) { [self] in
        let key = "\(prefix)\(index)/\(Int64(Probe.now / .microseconds(1)))"
        _ = try await client.put(Data(key.utf8), Data())
        acknowledged.withLock { _ = $0.insert(key) }
      }
      probe.onStop { await client.shutdown() }
    }
    return probe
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
    _ = try await withClient("delete the keys under \(prefix)") {
      try await $0.delete(Data(prefix.utf8), rangeEnd: end)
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
