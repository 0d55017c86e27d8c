internal import KubeObject
internal import KubeTypes

/// A ReplicaSet or a ReplicationController. They differ only in their selectors, and in one field of the
/// status.
protocol ReplicaOwner: ResourceView {
  static var controllerName: String { get }
  static var serviceAccount: String { get }
  static var queueName: String { get }

  var podSelector: LabelSelector? { get }
  /// The spec in a ReplicaSet's form. Its selector is not to be read.
  var replicaSpec: ReplicaSetSpec { get }
  var replicaStatus: ReplicaSetStatus { get set }
}

extension ReplicaSet: ReplicaOwner {
  static let controllerName = "replicaset-controller"
  static let serviceAccount = "replicaset-controller"
  static let queueName = "replicaset"

  var podSelector: LabelSelector? { LabelSelector(ofWorkload: spec.selector) }
  var replicaSpec: ReplicaSetSpec { spec }

  var replicaStatus: ReplicaSetStatus {
    get { status }
    set { status = newValue }
  }
}

extension ReplicationController: ReplicaOwner {
  static let controllerName = "replicationcontroller-controller"
  static let serviceAccount = "replication-controller"
  static let queueName = "replicationmanager"

  var podSelector: LabelSelector? { spec.selector.isEmpty ? nil : LabelSelector(matching: spec.selector) }
  var replicaSpec: ReplicaSetSpec { ReplicaSetSpec(storage: spec.storage) }

  var replicaStatus: ReplicaSetStatus {
    get { ReplicaSetStatus(storage: status.storage) }
    set {
      status = ReplicationControllerStatus(storage: newValue.with { $0.terminatingReplicas = nil }.storage)
    }
  }
}
