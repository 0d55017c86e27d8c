import ControllerRuntime
import KubeObject
import KubeTypes
import SelfFencing

/// The node `a` and its witnesses `b` and `c`.
enum Fixtures {
  static let key = ObjectKey(name: "a")

  static func promise(id: UInt64 = 7, bootID: String = "1") -> FencingPromise {
    let witnesses = ["b", "c"].map { FencingPromise.Witness(name: $0, address: IPAddress(.v4, 0xc000_0201)) }
    return FencingPromise(id: id, bootID: bootID, timeout: 5, witnesses: witnesses)
  }

  static func readiness(_ status: ConditionStatus) -> [NodeCondition] {
    [NodeCondition.with { ($0.type, $0.status) = ("Ready", status) }]
  }

  static func node(_ name: String, _ status: ConditionStatus = .true, _ annotations: FieldMap<String> = [:])
    -> Node
  {
    var node = Node()
    node.metadata.name = name
    node.metadata.resourceVersion = "1"
    node.metadata.annotations = annotations
    node.status.nodeInfo.bootID = "1"
    node.status.conditions = readiness(status)
    node.status.addresses = [NodeAddress.with { ($0.type, $0.address) = ("InternalIP", "192.0.2.1") }]
    return node
  }

  static func cache(_ nodes: [Node]) -> Cache {
    var cache = Cache(for: NodeFencingController())
    for node in nodes { _ = cache.put(node) }
    return cache
  }

  /// What the controller writes to `a`.
  static func update(in cache: Cache) -> Node? {
    let context = ReconcileContext(cache: cache, now: Timestamp(seconds: 1000))
    guard let body = NodeFencingController().reconcile(key, in: context).requests.first?.body else {
      return nil
    }
    return Node(body)
  }
}
