import ComponentHost
import ControllerRuntime
import Host
import KubeClient
import KubeObject
import KubeSchema
import KubeTypes
import NIOCore
import NIOPosix
import StoreConfiguration
import Synchronization

/// Writers and watchers of ConfigMaps.
///
/// Each write adds a key, so that no later write hides its loss. The key is the time at which the write began,
/// which tells a watcher whether an event is of a write from after the fault.
final class APIWrites: Sendable {
  private static let keysPerConfigMap = 50
  private static let connectingClients = 3

  private let namespace: ProbeNamespace
  /// Each is `CONFIGMAP/KEY`.
  private let acknowledged = Mutex<Set<String>>([])

  init(in namespace: ProbeNamespace) { self.namespace = namespace }

  func startWriters(victim: Address?) async throws -> Probe {
    let clients = try await namespace.connector.clients(2, on: victim, others: 2)
    let probe = Probe(clients: clients.count)
    for (index, client) in clients.enumerated() {
      let writer = Writer(index: index, client: client, collection: namespace.path("configmaps"))
      probe.keepTrying(client: index) { [self] in
        let write = try await writer.write()
        acknowledged.withLock { _ = $0.insert(write) }
      }
      probe.onStop { client.close() }
    }
    return probe
  }

  /// Writers with a new connection for each write. Their attempts overlap, because one that has reached the lost
  /// server before it was avoided waits as long as a kept connection does.
  func startConnecting() -> Probe {
    let probe = Probe(clients: Self.connectingClients)
    for index in 0..<Self.connectingClients {
      probe.keepStarting(client: index, every: .milliseconds(100)) { [self] in
        let key = "\(Int64(Clocks.uptime / .microseconds(1)))"
        let name = "connection-\(index)-\(key)"
        let body: JSONValue = ["metadata": ["name": .string(name)], "data": [key: ""]]
        try await namespace.request("POST", namespace.path("configmaps"), body)
        acknowledged.withLock { _ = $0.insert("\(name)/\(key)") }
      }
    }
    return probe
  }

  func startWatchers(victim: Address?) async throws -> Probe {
    let clients = try await namespace.connector.clients(1, on: victim, others: 1, traffic: .watches)
    let probe = Probe(clients: clients.count)
    let subscription = Subscription(.configMaps, namespace: namespace.name)
    for (index, client) in clients.enumerated() {
      let watch = ObjectWatch(subscription, client: client, on: MultiThreadedEventLoopGroup.singleton.next())
      {
        for update in $0 { Self.record(update, of: index, in: probe) }
      }
      probe.onStop {
        watch.stop()
        client.close()
      }
    }
    return probe
  }

  func verify() async throws -> MachineReport.Writes {
    let list = try await retry("list the ConfigMaps that were written") {
      try await namespace.request("GET", namespace.path("configmaps"))
    }
    let found = list.array(at: "items").flatMap { item in
      item.object(at: "data").keys.map { "\(item.name)/\($0)" }
    }
    return MachineReport.Writes(acknowledged: acknowledged.withLock { $0 }, found: Set(found))
  }

  private static func record(_ update: WatchUpdate, of client: Int, in probe: Probe) {
    switch update {
    case .put(let object):
      guard let began = object.json.object(at: "data").keys.compactMap({ Int64($0) }).max() else { return }
      probe.update { $0.succeeded(client: client, began: .microseconds(began), at: Clocks.uptime) }
    case .disconnected(let status):
      probe.update { $0.failed(status.message) }
    case .replace, .remove, .bookmark, .synchronized, .connected:
      break
    }
  }

  private actor Writer {
    let index: Int
    let client: KubeClient
    let collection: String
    private var current: (name: String, keys: Int)?

    init(index: Int, client: KubeClient, collection: String) {
      self.index = index
      self.client = client
      self.collection = collection
    }

    /// Returns `CONFIGMAP/KEY`.
    func write() async throws -> String {
      let key = "\(Int64(Clocks.uptime / .microseconds(1)))"
      var body: JSONValue = ["data": [key: ""]]
      if let (name, keys) = current, keys < APIWrites.keysPerConfigMap {
        _ = try await client.raw(
          "PATCH", "\(collection)/\(name)", body: body.encoded(), contentType: PatchType.merge.rawValue)
        current = (name, keys + 1)
        return "\(name)/\(key)"
      }
      let name = "writer-\(index)-\(key)"
      body.set("metadata", "name", to: .string(name))
      _ = try await client.raw("POST", collection, body: body.encoded())
      current = (name, 1)
      return "\(name)/\(key)"
    }
  }
}
