import ControllerRuntime
import KubeObject
import KubeSchema
import KubeTypes
import Testing

@testable import NetworkPolicies

func ip(_ text: String) -> IPAddress { IPAddress(text) ?? IPAddress(.v4, 0) }

func yaml(_ text: String) throws -> JSONValue { try YAML.parse(Array(text.utf8)) }

/// An agent on the node `node`, between a model of the API's watches and a model of the kernel.
struct PolicyHarness {
  private static let podNetworks = ["10.0.0.0/16", "fd00::/16"].compactMap { CIDR($0) }

  var agent: PolicyAgent
  var kernel = ModelKernel()
  var attachments: [PodAttachment] = [] {
    didSet { if followsAttachments { agent.attachmentsChanged(to: attachments) } }
  }
  /// The resources whose lists get no response. A label selector stands for the lists that have it.
  var silent: Set<String> = []
  var failsUpdates = false
  /// An update gets no result.
  var hangsInUpdates = false
  /// It is called after each update.
  var checkKernel: (ModelKernel) -> Void = { _ in }
  private(set) var closures = 0
  private(set) var objects: [String: [ObjectKey: JSONValue]] = [:]
  private(set) var subscriptions: [SubscriptionID: Subscription] = [:]
  private(set) var updates: [PolicyUpdate] = []
  private(set) var warnings: [String] = []
  private(set) var events: [RecordedEvent] = []
  /// The values that the Node's annotation was given.
  private(set) var reports: [JSONValue?] = []
  private var unlisted: Set<SubscriptionID> = []
  private var followsAttachments = false
  private var uptime = Duration.zero
  private let limits: PeerIndex.Limits

  var time: ComponentTime { ComponentTime(now: Timestamp(seconds: 1), uptime: uptime) }
  var watched: [String] {
    subscriptions.values.map { "\($0.resource.resource)/\($0.namespace)?\($0.labelSelector)" }.sorted()
  }

  init(limits: PeerIndex.Limits = PeerIndex.Limits()) throws {
    self.limits = limits
    agent = PolicyAgent(nodeName: "node", clusterRanges: Self.podNetworks, limits: limits)
    put("nodes", try yaml("{metadata: {name: node}, spec: {podCIDRs: [10.0.1.0/24, 'fd00:1::/64']}}"))
    restart()
  }

  /// Starts another process over the same kernel.
  mutating func restart() {
    (agent, subscriptions, unlisted, followsAttachments) = (
      PolicyAgent(nodeName: "node", clusterRanges: Self.podNetworks, limits: limits), [:], [], false
    )
    send(.started)
  }

  mutating func put(_ resource: String, _ object: JSONValue) {
    set(resource, Unstructured(object).key, to: object)
  }

  mutating func set(_ resource: String, _ key: ObjectKey, to new: JSONValue?) {
    let old = exchange(&objects[resource, default: [:]][key], with: new)
    for (id, subscription) in subscriptions
    where subscription.resource.resource == resource && !unlisted.contains(id) {
      if let new, Self.selects(subscription, new) {
        send(.watch(id, .put(Unstructured(new).packed)))
      } else if let old, Self.selects(subscription, old) {
        send(.watch(id, .remove(Unstructured(old).packed)))
      }
    }
  }

  /// Runs until the agent has nothing more to do, or for so many steps.
  mutating func settle(steps: Int = 1000) {
    for _ in 0..<steps {
      let answered = unlisted.filter {
        silent.isDisjoint(with: subscriptions[$0].map { [$0.resource.resource, $0.labelSelector] } ?? [])
      }.sorted()
      for id in answered { list(id) }
      guard let deadline = agent.deadline else { return }
      uptime = max(deadline, uptime)
      send(.timer)
      for effect in agent.takeEffects() { carryOut(effect) }
    }
    #expect(steps < 1000, "the agent does not come to rest")
  }

  /// Responds with 403 to the lists that `silent` has held up.
  mutating func forbid() {
    let status = APIStatus.forbidden(GroupResource(group: "", resource: "pods"), "", "no right")
    for id in unlisted.sorted() { send(.watch(id, .disconnected(status))) }
  }

  /// Tells all watches of these resources.
  mutating func send(_ update: WatchUpdate, to resources: String...) {
    for (id, subscription) in subscriptions where resources.contains(subscription.resource.resource) {
      send(.watch(id, update))
    }
  }

  mutating func wait(_ duration: Duration) { uptime += duration }

  mutating func loseTables() {
    carryOut(agent.tablesWereLost())
    for effect in agent.takeEffects() { carryOut(effect) }
  }

  mutating func report(_ drop: DroppedConnection) { carryOut(agent.dropped([drop])) }

  private mutating func list(_ id: SubscriptionID) {
    guard unlisted.remove(id) != nil, let subscription = subscriptions[id] else { return }
    let found = (objects[subscription.resource.resource] ?? [:]).values.filter {
      Self.selects(subscription, $0)
    }
    send(.watch(id, .replace(found.map { Unstructured($0).packed }, resourceVersion: "1")))
  }

  private static func selects(_ subscription: Subscription, _ object: JSONValue) -> Bool {
    let fields = [
      "", "metadata.name=\(object.name)", "spec.nodeName=\(object.string(at: "spec", "nodeName"))",
    ]
    return ["", object.string(at: "metadata", "namespace")].contains(subscription.namespace)
      && fields.contains(subscription.fieldSelector)
      && (try? LabelSelector.parse(subscription.labelSelector))?.matches(Unstructured(object).labels) == true
  }

  private mutating func send(_ input: ComponentInput) { carryOut(agent.handle(input, at: time)) }

  private mutating func carryOut(_ effect: PolicyAgent.Effect) {
    switch effect {
    case .followAttachments:
      followsAttachments = true
      return agent.attachmentsChanged(to: attachments)
    case .close: return closures += 1
    case .update where hangsInUpdates: return
    case .removeTables: kernel = ModelKernel()
    case .update where failsUpdates: return carryOut(agent.finished(.failed("refused"), at: time))
    case .update(let update):
      updates.append(update)
      kernel.apply(update)
      checkKernel(kernel)
    }
    carryOut(agent.finished(.done, at: time))
  }

  private mutating func carryOut(_ outputs: [ComponentOutput]) {
    for output in outputs {
      switch output {
      case .subscribe(let id, let subscription):
        #expect(subscriptions.updateValue(subscription, forKey: id) == nil)
        unlisted.insert(id)
      case .unsubscribe(let id):
        #expect(subscriptions.removeValue(forKey: id) != nil)
        unlisted.remove(id)
      case .event(let event): events.append(event)
      case .send(let id, let request, _):
        guard case .patch(_, let patch) = request.verb, var node = objects["nodes"]?.first?.value else {
          continue
        }
        reports.append(patch.annotations[PolicyAgent.annotation])
        let isEnforced = patch.annotations[PolicyAgent.annotation] == "enforced"
        node.set("metadata", "annotations", to: isEnforced ? [PolicyAgent.annotation: "enforced"] : [:])
        put("nodes", node)
        send(.response(id, .success(node)))
      case .log(.warning, let message): warnings.append(message)
      case .log, .synchronize: break
      }
    }
  }
}

extension PolicyHarness {
  /// The pod has the addresses 10.0.N.`number` and fd00:N::`number`, where N is 1 on this node and else 2. A local
  /// pod has them only in its attachment.
  mutating func addPod(
    _ name: String, _ number: Int, in namespace: String = "a", labels: String = "", isLocal: Bool = true,
    spec: String = ""
  ) throws {
    let addresses =
      isLocal ? ["10.0.1.\(number)", "fd00:1::\(number)"] : ["10.0.2.\(number)", "fd00:2::\(number)"]
    let status = isLocal ? "" : "podIPs: [\(addresses.map { "{ip: '\($0)'}" }.joined(separator: ", "))]"
    put(
      "pods",
      try yaml(
        """
        metadata: {namespace: \(namespace), name: \(name), uid: u\(name), labels: {\(labels)}}
        spec: {nodeName: \(isLocal ? "node" : "other"), \(spec)}
        status: {\(status)}
        """))
    let key = ObjectKey(namespace: namespace, name: name)
    attachments.removeAll { $0.pod == key }
    guard isLocal else { return }
    attachments.append(
      PodAttachment(pod: key, uid: "u\(name)", port: "veth\(name)", addresses: addresses.map(ip)))
  }

  mutating func addPolicy(_ name: String, in namespace: String = "a", _ spec: String) throws {
    put("networkpolicies", try yaml("{metadata: {namespace: \(namespace), name: \(name)}, spec: {\(spec)}}"))
  }

  func allows(_ source: String, _ destination: String, _ transport: String = "tcp", _ port: Int = 80) -> Bool
  {
    kernel.allows(
      Connection(source: ip(source), destination: ip(destination), transport: transport, port: port))
  }
}
