import ControllerRuntime
import KubeObject
import KubeSchema
import KubeTypes

func pod(
  _ name: String, in namespace: String = "default", version: Int = 1, uid: String? = nil,
  owner: String? = nil,
  node: String = "", labels: [String: String] = [:]
) -> Pod {
  Pod.with { pod in
    (pod.metadata.name, pod.metadata.namespace) = (name, namespace)
    (pod.metadata.uid, pod.metadata.resourceVersion) = (uid ?? "uid-\(name)", String(version))
    for (key, value) in labels { pod.metadata.labels[key] = value }
    pod.spec.nodeName = node
    guard let owner else { return }
    pod.metadata.ownerReferences = [
      OwnerReference.with {
        ($0.apiVersion, $0.kind, $0.name, $0.uid, $0.controller) = (
          "apps/v1", "ReplicaSet", owner, "uid-\(owner)", true
        )
      }
    ]
  }
}

func replicaSet(_ name: String, replicas: Int, version: Int = 1) -> ReplicaSet {
  ReplicaSet.with {
    ($0.metadata.name, $0.metadata.namespace) = (name, "default")
    ($0.metadata.uid, $0.metadata.resourceVersion) = ("uid-\(name)", String(version))
    $0.spec.replicas = replicas
  }
}

extension APIStatus {
  static var lostResponse: APIStatus {
    var status = APIStatus(code: 503, reason: "Unreachable", message: "the connection broke")
    status.isUnknownOutcome = true
    return status
  }

  static let podConflict = APIStatus(code: 409, reason: "Conflict", message: "the object has been modified")
  static let podExists = APIStatus.alreadyExists(Pod.resource.groupResource, "pod")
  static let podNotFound = APIStatus.notFound(Pod.resource.groupResource, "pod")
  static let quotaExceeded = APIStatus.forbidden(Pod.resource.groupResource, "pod", "exceeded quota")
}

/// Creates and deletes pods until a ReplicaSet has its number, and keeps no expectations.
struct Replicator: Reconciler {
  let name = "replicaset-controller"

  func register(_ watches: inout Watches) {
    watches.reconcile(ReplicaSet.self)
    watches.owns(Pod.self, ownedBy: ReplicaSet.self)
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    plan.log("reconcile \(key.name)")
    guard let set = context.cache.get(ReplicaSet.self, key) else { return plan }
    let pods = context.cache.list(Pod.self, controlledBy: set.uid)
    let missing = (set.spec.replicas ?? 0) - pods.count
    let new = pod("", uid: "", owner: set.name).with { $0.metadata.generateName = set.name + "-" }
    plan.send(
      all: Array(repeating: .create(new), count: max(missing, 0)),
      onSuccess: SuccessEvent(set, reason: "SuccessfulCreate") { "Created pod: \($0.name)" },
      onFailure: FailureEvent(set, reason: "FailedCreate", prefix: "Error creating: "))
    plan.send(all: pods.prefix(max(-missing, 0)).map { APIRequest.delete($0) })
    return plan
  }
}

/// A reconciler that a test writes as closures. It logs what it observes.
struct Scripted: Reconciler {
  var name = "scripted-controller"
  var watches: @Sendable (inout Watches) -> Void = { $0.reconcile(Pod.self) }
  var script: @Sendable (inout ReconcilePlan<String>, ObjectKey, ReconcileContext) -> Void = { _, _, _ in }
  var observed: [String] = []

  func register(_ watches: inout Watches) { self.watches(&watches) }

  mutating func observe(_ change: CacheChange, in context: ReconcileContext) -> [ObjectKey] {
    observed.append((change.old == nil ? "+" : change.new == nil ? "-" : "~") + change.key.name)
    return [ObjectKey(name: "report")]
  }

  mutating func didSync(_ resource: GroupVersionResource, in context: ReconcileContext) -> [ObjectKey] {
    observed.append("synced")
    return [ObjectKey(name: "report")]
  }

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<String> {
    var plan = ReconcilePlan<String>()
    guard key.name != "report" else {
      plan.log(observed.joined(separator: " "))
      observed = []
      return plan
    }
    plan.log("reconcile \(key.name)")
    script(&plan, key, context)
    return plan
  }

  func resume(
    _ key: ObjectKey, at step: String, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<String> {
    var plan = ReconcilePlan<String>()
    let outcomes = responses.map { if case .failure(let status) = $0 { String(status.code) } else { "ok" } }
    plan.log(([step] + outcomes).joined(separator: " "))
    return plan
  }
}

/// Plays the host of a component, with every input given by the test.
final class ManualHost {
  typealias Sent = (id: RequestID, request: APIRequest, serviceAccount: String?)

  private(set) var component: any Component
  private(set) var uptime = Duration.zero
  private(set) var subscriptions: [SubscriptionID: Subscription] = [:]
  private(set) var barriers: [SubscriptionID] = []
  private(set) var events: [RecordedEvent] = []
  private var sent: [Sent] = []
  private var notes: [String] = []

  init(_ component: any Component) {
    self.component = component
    deliver(.started)
  }

  convenience init(_ reconcilers: any Reconciler...) {
    self.init(ControllerManager(reconcilers: reconcilers, seed: 1))
  }

  var time: ComponentTime {
    ComponentTime(now: Timestamp(seconds: 1_000_000 + uptime.components.seconds), uptime: uptime)
  }

  /// Delivers the input, and then the timers that are due.
  func deliver(_ inputs: ComponentInput...) { deliver(inputs) }

  func deliver(_ inputs: [ComponentInput]) {
    for input in inputs { apply(component.handle(input, at: time)) }
    while let deadline = component.deadline, deadline <= uptime { apply(component.handle(.timer, at: time)) }
  }

  func advance(by duration: Duration) {
    let end = uptime + duration
    while let deadline = component.deadline, deadline <= end {
      uptime = max(uptime, deadline)
      deliver()
    }
    uptime = end
  }

  func id(of resource: GroupVersionResource) -> SubscriptionID {
    subscriptions.filter { $0.value.resource == resource }.keys.max() ?? SubscriptionID(-1)
  }

  func list<Object: ResourceView>(_ objects: [Object], version: Int = 1) {
    deliver(
      .watch(id(of: Object.resource), .replace(objects.map(\.packed), resourceVersion: String(version))))
  }

  func put<Object: ResourceView>(_ object: Object) {
    deliver(.watch(id(of: Object.resource), .put(object.packed)))
  }

  func remove<Object: ResourceView>(_ object: Object) {
    deliver(.watch(id(of: Object.resource), .remove(object.packed)))
  }

  func lead() {
    deliver(.becameLeader)
    passBarriers()
  }

  func passBarriers(of resource: GroupVersionResource? = nil) {
    let passed = barriers.filter { resource == nil || subscriptions[$0]?.resource == resource }
    barriers.removeAll(where: passed.contains)
    deliver(passed.map { .watch($0, .synchronized) })
  }

  func takeRequests() -> [Sent] {
    defer { sent = [] }
    return sent
  }

  /// What reconcilers logged, without their names.
  func takeNotes() -> [String] {
    defer { notes = [] }
    return notes
  }

  func fail(_ request: Sent, _ status: APIStatus) { deliver(.response(request.id, .failure(status))) }

  /// Responds with the request's body at this version, and returns it.
  @discardableResult
  func accept(_ request: Sent, version: Int) -> Pod {
    var body = request.request.body ?? ["kind": "Status"]
    if request.request.body != nil { body.set("metadata", "resourceVersion", to: .string(String(version))) }
    deliver(.response(request.id, .success(body)))
    return Pod(body)
  }

  private func apply(_ outputs: [ComponentOutput]) {
    for output in outputs {
      switch output {
      case .subscribe(let id, let subscription): subscriptions[id] = subscription
      case .unsubscribe(let id): subscriptions[id] = nil
      case .synchronize(let id): barriers.append(id)
      case .send(let id, let request, let account): sent.append((id, request, account))
      case .event(let event): events.append(event)
      case .log(.info, let message): notes.append(String(message.drop { $0 != ":" }.dropFirst(2)))
      case .log: break
      }
    }
  }
}
