internal import Bytes
internal import ControllerSet
internal import InMemoryCluster
internal import KubeObject
internal import NodeControllers
internal import Scheduler

/// The components under test, two replicas of each. Neither leads yet.
enum ControlPlane {
  static func startControllerManagers(in cluster: InMemoryCluster) -> [HostedProcess] {
    var settings = AllControllers.Settings()
    settings.nodes.clusterCIDRs = [CIDR("10.244.0.0/16")].compactMap { $0 }
    return ["a", "b"].map { cluster.start(AllControllers.all(settings), name: "manager-\($0)", leads: false) }
  }

  static func startSchedulers(in cluster: InMemoryCluster, random: SplitMix64) -> [HostedProcess] {
    var random = random
    return ["a", "b"].map { name in
      cluster.start("scheduler-\(name)", as: .scheduler, leads: false) { Scheduler(seed: random.next()) }
    }
  }
}
