/// A simulated user with some objects of their own.
protocol Workload: AnyObject {
  /// Creates the first objects.
  func start()
  /// Does one thing at random.
  func act()
  /// Undoes whatever would keep the cluster from coming to rest, such as a broken image or a cordon.
  func repair()
}

extension Workload {
  func repair() {}
}

package enum WorkloadKind: String, CaseIterable, Sendable {
  case deployment
  case statefulSet = "statefulset"
  case daemonSet = "daemonset"
  case job
  case cronJob = "cronjob"
  case service
  case drain
  case priority
  case deletion
  case namespace
  case volume
  case node
  case pod
  case staticPod = "static-pod"
  case csi
  case device
  /// Clients of several API servers, in a simulation of their own. See `APIHistoryCheck`.
  case api
  /// Nodes that ping their neighbors, in a simulation of their own. See `SilenceSimulation`.
  case silence

  func make(in world: World) -> (any Workload)? {
    switch self {
    case .deployment: DeploymentWorkload(world)
    case .statefulSet: StatefulSetWorkload(world)
    case .daemonSet: DaemonSetWorkload(world)
    case .job: JobWorkload(world)
    case .cronJob: CronJobWorkload(world)
    case .service: ServiceWorkload(world)
    case .drain: DrainWorkload(world)
    case .priority: PriorityWorkload(world)
    case .deletion: DeletionWorkload(world)
    case .namespace: NamespaceWorkload(world)
    case .volume: VolumeWorkload(world)
    case .node: NodeWorkload(world)
    case .pod: PodWorkload(world)
    case .staticPod: StaticPodWorkload(world)
    case .csi: CSIWorkload(world)
    case .device: DeviceWorkload(world)
    case .api, .silence: nil
    }
  }
}
