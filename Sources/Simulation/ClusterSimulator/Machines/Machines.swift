internal import Bytes
internal import ControllerRuntime
internal import InMemoryCluster
internal import KubeObject
internal import KubeTypes
internal import SimulatedNodes

/// The nodes of the cluster.
final class Machines {
  static let leaseDuration = Duration.seconds(12)
  static let cpuMillis = 4000

  /// Those that belong to the cluster, running or not.
  private(set) var all: [SimulatedMachine] = []
  /// Is called with whatever happens between a kubelet and its runtime.
  var onEvent: ((MachineEvent, SimulatedMachine) -> Void)?
  /// Those that are switched off for good. Calls and timers of theirs may still be scheduled.
  private var retired: [SimulatedMachine] = []
  private var random: SplitMix64
  private unowned let cluster: InMemoryCluster

  init(_ cluster: InMemoryCluster, provisionsVolumes: Bool, random: SplitMix64) {
    self.cluster = cluster
    self.random = random
    guard provisionsVolumes else { return }
    cluster.start("provisioner", as: .administrator) { SimulatedNodes(.init(count: 0)) }
  }

  /// The kubelets. Each has the name of its node.
  var processes: [HostedProcess] { all.map(\.process) }

  func machine(named name: String) -> SimulatedMachine? { all.first { $0.name == name } }

  func add() {
    var settings = SimulatedNodes.Settings(count: 1)
    settings.firstIndex = all.count + retired.count + 1
    settings.cpu = Quantity(milli: Int64(Self.cpuMillis))
    settings.leaseDuration = Self.leaseDuration
    settings.recordsNormalEvents = false
    let machine = SimulatedMachine(settings, in: cluster, random: random.split()) { [unowned self] in
      onEvent?($0, $1)
    }
    machine.process.network = all.first?.process.network ?? NetworkConditions()
    all.append(machine)
  }

  /// Switches a machine off for good. Its Node object stays.
  func retire(_ machine: SimulatedMachine) {
    machine.powerOff(losesState: true)
    all.removeAll { $0 === machine }
    retired.append(machine)
  }

  /// Lets the annotations that steer a pod's programs take effect, whether or not its kubelet knows of them.
  /// Also tells the volume managers of their Nodes, and attaches volumes as a CSI driver's attacher does.
  func observe(_ record: RequestRecord) {
    for change in record.changes {
      if let (old, new) = change.views(Node.self) { machine(named: (new ?? old)?.name ?? "")?.observe(new) }
      if let (old, new) = change.views(VolumeAttachment.self), old == nil, let new { attach(new.key) }
    }
    for change in record.changes where change.resource == Pod.resource {
      guard let old = change.old, let new = change.new,
        old.at("metadata", "annotations") != new.at("metadata", "annotations")
      else { continue }
      machine(named: new.string(at: "spec", "nodeName"))?.steer(Pod(new))
    }
  }

  private func attach(_ key: ObjectKey) {
    cluster.schedule(after: random.duration(seconds: 0.1...1)) { [unowned self] in
      guard let attachment = cluster.get(VolumeAttachment.self, key), !attachment.status.attached else {
        return
      }
      let request = APIRequest.updateStatus(attachment.with { $0.status.attached = true })
      if !cluster.isControlPlaneUp || (try? cluster.send(request)) == nil { attach(key) }
    }
  }
}
