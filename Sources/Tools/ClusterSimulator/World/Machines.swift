internal import InMemoryCluster
internal import KubeObject
internal import SimulatedNodes

/// The nodes of the cluster. Each is a process of its own, with the node's name.
final class Machines {
  static let leaseDuration = Duration.seconds(12)
  static let cpuMillis = 4000

  /// Those that belong to the cluster, running or not.
  private(set) var processes: [HostedProcess] = []
  private var count = 0
  private unowned let cluster: InMemoryCluster
  private let provisionsVolumes: Bool

  init(_ cluster: InMemoryCluster, provisionsVolumes: Bool) {
    self.cluster = cluster
    self.provisionsVolumes = provisionsVolumes
  }

  var running: [HostedProcess] { processes.filter(\.isRunning) }

  func add() {
    count += 1
    var settings = SimulatedNodes.Settings(count: 1)
    settings.firstIndex = count
    settings.cpu = Quantity(milli: Int64(Self.cpuMillis))
    settings.leaseDuration = Self.leaseDuration
    settings.provisionsVolumes = provisionsVolumes
    settings.recordsNormalEvents = false
    let process = cluster.start("node-\(count)", as: .administrator) { SimulatedNodes(settings) }
    process.network = processes.first?.network ?? NetworkConditions()
    processes.append(process)
  }

  /// Switches a machine off for good. Its Node object stays.
  func retire(_ process: HostedProcess) {
    process.kill()
    processes.removeAll { $0 === process }
  }
}
