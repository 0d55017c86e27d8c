import ControllerRuntime
import KubeObject
import KubeTypes
import NFTables
import Testing

@testable import KubeProxy

func object(_ yaml: String) throws -> PackedObject { Service(try YAML.parse(Array(yaml.utf8))).packed }

func ip(_ text: String) throws -> IPAddress { try #require(IPAddress(text)) }

/// A Service with the cluster IP 10.96.0.`number` and one port. `more` goes on with its spec.
func service(
  _ name: String = "web", number: Int = 1, port: String = "port: 80", _ more: String = "",
  status: String = "{}"
) throws -> PackedObject {
  try object(
    """
    metadata: {namespace: default, name: \(name)}
    spec: {clusterIP: 10.96.0.\(number), ports: [{\(port)}], \(more)}
    status: \(status)
    """)
}

/// An endpoint is the last byte of its address, and then more fields, as in `2, nodeName: node`.
func slice(
  _ endpoints: String..., of service: String = "web", name: String? = nil, port: String = "port: 8080"
) throws -> PackedObject {
  let list = endpoints.map { "{addresses: [10.244.0.\($0.prefix(1))]\($0.dropFirst())}" }.joined(
    separator: ", ")
  return try object(
    """
    metadata: {namespace: default, name: \(name ?? service), labels: {kubernetes.io/service-name: \(service)}}
    addressType: IPv4
    ports: [{\(port)}]
    endpoints: [\(list)]
    """)
}

extension [Destination] {
  /// The last byte of each address.
  var numbers: [Int] { map { Int($0.address.number & 0xff) } }
}

/// A proxy on the node `node`, and a table that takes its transactions as strictly as the kernel does.
struct ProxyHarness {
  var proxy: ServiceProxy
  var uptime = Duration.zero
  /// Whether nft refuses an update or a trial.
  var refuses: (ProxyUpdate) -> Bool = { _ in false }
  private(set) var routes: [String: Route] = [:]
  private(set) var elements: Set<SetElement> = []
  private(set) var chains: Set<String> = []
  private(set) var lastTransaction = TableTransaction()
  private var ruleset = Ruleset(NetworkLayout())

  var time: ComponentTime { ComponentTime(now: Timestamp(seconds: 1), uptime: uptime) }

  init(
    services: [PackedObject] = [], slices: [PackedObject] = [], synced: Bool = true,
    settings: ServiceProxySettings = ServiceProxySettings(nodeName: "node")
  ) throws {
    proxy = ServiceProxy(settings)
    guard synced else { return }
    let node = try object(
      """
      metadata: {name: node, labels: {topology.kubernetes.io/zone: here}}
      status: {addresses: [{type: InternalIP, address: 192.168.0.1}]}
      """)
    for (watch, objects) in zip(ServiceProxy.Watch.allCases, [services, slices, [node], []]) {
      deliver(.replace(objects, resourceVersion: "1"), to: watch)
    }
    settle()
  }

  mutating func deliver(_ update: WatchUpdate, to watch: ServiceProxy.Watch) {
    _ = proxy.handle(.watch(watch.id, update), at: time)
  }

  /// Delivers the update, and returns what the proxy did about it.
  @discardableResult
  mutating func change(_ update: WatchUpdate, _ watch: ServiceProxy.Watch) -> ProxyUpdate? {
    deliver(update, to: watch)
    return settle()
  }

  @discardableResult
  mutating func settle(flowSearch: Duration = .zero) -> ProxyUpdate? {
    guard let update = proxy.takeEffects().first else { return nil }
    guard !update.isTrial else {
      proxy.trialEnded(refusal: refuses(update) ? "no" : nil, at: time)
      return update
    }
    guard !refuses(update) else {
      if update.layout == nil { proxy.updateFailed(at: time) } else { proxy.replacementFailed(at: time) }
      return update
    }
    if let layout = update.layout {
      (ruleset, routes, elements, chains) = (Ruleset(layout), [:], [], [TableSchema.refuseChain])
    }
    for change in update.changes { routes[change.frontend.description] = change.new }
    commit(ruleset.apply(update.changes))
    proxy.updateSucceeded(at: time, flowSearch: flowSearch)
    return update
  }

  private mutating func commit(_ transaction: TableTransaction) {
    lastTransaction = transaction
    for chain in transaction.newChains { #expect(chains.insert(chain.name).inserted) }
    for element in transaction.removed { #expect(elements.remove(element) != nil) }
    for element in transaction.added {
      #expect(!elements.contains { $0.set == element.set && $0.key == element.key })
      elements.insert(element)
    }
    for name in transaction.unusedChains { #expect(chains.remove(name) != nil) }
    for element in elements {
      switch element.value {
      case .goto(let chain), .jump(let chain): #expect(chains.contains(chain))
      case .none, .data, .drop: break
      }
    }
  }
}
