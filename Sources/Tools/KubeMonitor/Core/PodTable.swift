internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

struct PodRecord: Sendable {
  struct Owner: Sendable {
    let uid: String
    let kind: String
    let name: String
  }

  /// A pod that is created again under the same name has another.
  var uid: String
  var key: ObjectKey
  /// It is empty until the pod is bound.
  var node: String
  let phase: String
  let isReady: Bool
  let isTerminating: Bool
  /// Whether it is being evicted or preempted.
  let isDisrupted: Bool
  let owner: Owner?
  var move: (fromNode: String, time: Int64)?

  init(_ pod: Pod) {
    uid = pod.uid.cut(to: TextLimit.word)
    key = ObjectKey(namespace: pod.namespace.cut(to: TextLimit.word), name: pod.name.cut(to: TextLimit.name))
    node = pod.spec.nodeName.cut(to: TextLimit.name)
    phase = pod.status.phase.rawValue.cut(to: TextLimit.word)
    isReady = pod.isReady
    isTerminating = pod.isDeleting
    isDisrupted = pod.status.condition(PodConditionType.disruptionTarget)?.status == ConditionStatus.true
    owner = pod.controller.map {
      Owner(
        uid: $0.uid.cut(to: TextLimit.word), kind: $0.kind.cut(to: TextLimit.word),
        name: $0.name.cut(to: TextLimit.name))
    }
  }
}

/// All pods that have not finished. Invariant: `byNode` holds the UID of each record once, and no empty set.
struct PodTable: Sendable {
  /// The pods by their UIDs.
  private(set) var records: [String: PodRecord] = [:]
  private var byNode: [String: Set<String>] = [:]
  private(set) var readyCount = 0

  mutating func put(_ pod: PodRecord) {
    let old = records.updateValue(pod, forKey: pod.uid)
    readyCount += (pod.isReady ? 1 : 0) - (old?.isReady == true ? 1 : 0)
    guard old?.node != pod.node else { return }
    if let old { unlink(old) }
    byNode[pod.node, default: []].insert(pod.uid)
  }

  mutating func remove(uid: String) -> PodRecord? {
    guard let old = records.removeValue(forKey: uid) else { return nil }
    if old.isReady { readyCount -= 1 }
    unlink(old)
    return old
  }

  /// Counts the pods of a node, and lists some by name. Those that moved after `recent` are preferred, then
  /// those that are terminating or not ready.
  func summary(ofNode node: String, recent: Int64) -> (count: Int, ready: Int, shown: [KubeView.Pod]) {
    func origin(of pod: PodRecord) -> String? { pod.move.flatMap { $0.time > recent ? $0.fromNode : nil } }
    func rank(of pod: PodRecord) -> Int {
      origin(of: pod) != nil ? 0 : pod.isTerminating || !pod.isReady ? 1 : 2
    }
    let pods = (byNode[node] ?? []).compactMap { records[$0] }
    let chosen =
      pods.count <= KubeView.maxPodsPerNode
      ? pods : pods.smallest(KubeView.maxPodsPerNode) { (rank(of: $0), $0.key) < (rank(of: $1), $1.key) }
    let shown = chosen.sorted { $0.key < $1.key }.map {
      KubeView.Pod(
        namespace: $0.key.namespace, name: $0.key.name, phase: $0.phase, ready: $0.isReady,
        terminating: $0.isTerminating, movedFrom: origin(of: $0))
    }
    return (pods.count, pods.count(where: \.isReady), shown)
  }

  private mutating func unlink(_ pod: PodRecord) {
    byNode[pod.node]?.remove(pod.uid)
    if byNode[pod.node]?.isEmpty == true { byNode[pod.node] = nil }
  }
}
