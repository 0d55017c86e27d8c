import ControllerRuntime
import KubeObject
import KubeSchema
import KubeTypes
import Testing

@testable import NetworkControllers

/// Returns the Service `web`, which selects `app: web`. `spec` is a YAML map that is merged into its spec.
func service(_ spec: String = "{}", annotations: FieldMap<String> = [:]) throws -> Service {
  let base = """
    metadata: {name: web, namespace: default, uid: web-uid, creationTimestamp: "2030-01-01T00:00:00Z"}
    spec:
      selector: {app: web}
      clusterIP: 10.0.0.10
      ipFamilies: [IPv4]
      ports: [{name: http, port: 80, targetPort: 8080, protocol: TCP}]
    """
  var json = try YAML.parse(Array(base.utf8))
  let changes = try YAML.parse(Array(spec.utf8))
  for field in [
    "selector", "clusterIP", "ipFamilies", "ports", "type", "trafficDistribution", "publishNotReadyAddresses",
  ] {
    if let value = changes[field] { json.set("spec", field, to: value) }
  }
  return Service(json).with { $0.metadata.annotations = annotations }
}

/// Returns the running pod `web-NUMBER` with an address of each family.
func pod(_ number: Int, isReady: Bool = true, node: String = "a", namedPort: Int? = nil) -> Pod {
  .with { pod in
    pod.metadata = .with {
      $0.name = "web-\(number)"
      $0.namespace = "default"
      $0.uid = "uid-\(number)"
      $0.labels = ["app": "web"]
    }
    pod.spec.nodeName = node
    if let namedPort {
      let port = ContainerPort.with { ($0.name, $0.containerPort, $0.protocol) = ("http", namedPort, "TCP") }
      pod.spec.containers = [.with { $0.ports = [port] }]
    }
    let addresses = ["10.1.\(number / 250).\(number % 250 + 1)", "fd00::\(number + 1)"]
    pod.status = .with {
      $0.phase = .running
      $0.podIPs = addresses.map { address in .with { $0.ip = address } }
      $0.conditions = [.with { ($0.type, $0.status) = ("Ready", isReady ? .true : .false) }]
    }
  }
}

/// Returns a ready node in the zone that has its name.
func node(_ name: String, cpu: Int64 = 4) -> Node {
  .with {
    $0.metadata.name = name
    $0.metadata.labels = [NetworkLabel.zone: name]
    $0.status.allocatable = ["cpu": Quantity(cpu)]
    $0.status.conditions = [.with { ($0.type, $0.status) = ("Ready", .true) }]
  }
}

/// Runs one reconciler on a cache that takes its writes at once. It is much faster than an API server, so that
/// Services can be large.
struct Loop<Controller: Reconciler> {
  private var controller: Controller
  private let watches: Watches
  private var queue: Set<ObjectKey> = []
  private var delayed: Set<ObjectKey> = []
  private var uptime = Duration.zero
  private var created = 0
  private(set) var cache: Cache
  private(set) var events: [String] = []

  init(_ controller: Controller) {
    self.controller = controller
    watches = Watches(of: controller)
    cache = Cache(for: controller)
    put(node("a"))
  }

  var slices: [EndpointSlice] { cache.list(EndpointSlice.self) }
  var sliceEndpoints: [Endpoint] { slices.flatMap(\.endpoints) }
  var endpoints: Endpoints? { cache.list(Endpoints.self).first }

  mutating func put(_ object: some ResourceView) { deliver(cache.put(object)) }
  mutating func remove(_ object: some ResourceView) { deliver(cache.remove(object)) }
  mutating func put(all objects: [some ResourceView]) { for object in objects { put(object) } }

  /// Lets the requeue delays pass.
  mutating func wait() {
    uptime += .seconds(10)
    queue.formUnion(exchange(&delayed, with: []))
  }

  /// Reconciles until nothing is queued, and returns the verbs of the writes. A write that `fails` has no effect,
  /// and is retried after `wait`.
  @discardableResult
  mutating func settle(fails: () -> Bool = { false }) -> [String] {
    var verbs: [String] = []
    for _ in 0..<20 {
      guard let key = queue.min() else { return verbs }
      queue.remove(key)
      let plan = controller.reconcile(key, in: context)
      events += plan.events.map { "\($0.reason): \($0.message)" }
      if plan.requeueAfter != nil { delayed.insert(key) }
      for request in plan.requests {
        guard !fails() else {
          delayed.insert(key)
          break
        }
        verbs.append(request.verbName)
        perform(request)
      }
    }
    Issue.record("the controller does not come to rest")
    return verbs
  }

  private var context: ReconcileContext {
    ReconcileContext(cache: cache, now: Timestamp(seconds: 1_893_456_000), uptime: uptime)
  }

  private mutating func perform(_ request: APIRequest) {
    guard var body = request.body else { return deliver(cache.remove(request.key, from: request.resource)) }
    if body.name.isEmpty {
      created += 1
      body.set("metadata", "name", to: .string("slice-\(1000 + created)"))
    }
    deliver(cache.put(PackedObject(body), in: request.resource))
  }

  private mutating func deliver(_ change: CacheChange) {
    queue.formUnion(watches.keys(for: change, in: cache))
    if watches.observed.contains(change.resource) { queue.formUnion(controller.observe(change, in: context)) }
  }
}
