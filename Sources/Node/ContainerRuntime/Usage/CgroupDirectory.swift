internal import CRI
internal import ContainerStatistics
internal import Synchronization

/// Finds the cgroups of pods, sandboxes and containers. Their names depend on the driver and on the runtime, so each
/// is looked for once and then remembered.
final class CgroupDirectory: Sendable {
  struct Pod: Sendable {
    let uid: String
    let record: PodRecord
    let sandbox: CRISandbox
    var cgroup: String?
    /// By the ID of the sandbox or of a running container. One inside a virtual machine has none.
    var members: [String: String] = [:]

    var runningContainers: [ContainerRecord] { record.containers.filter { $0.state == .running } }

    /// A process in the pod's network namespace. CRI-O runs none for most sandboxes.
    func process(_ reader: CgroupReader) -> UInt64? {
      for id in [sandbox.id] + runningContainers.map(\.id) {
        if let process = members[id].flatMap(reader.process(in:)) { return process }
      }
      return nil
    }
  }

  private typealias Paths = [String: (cgroup: String, members: [String: String])]

  let cgroups: PodCgroups
  /// By sandbox, since a pod's next sandbox may have another driver. The lock guards only copies.
  private let known = Mutex<Paths>([:])

  init(_ cgroups: PodCgroups) { self.cgroups = cgroups }

  /// It blocks.
  func makeReader() -> CgroupReader { cgroups.tree.makeReader() }

  /// The pods that have a ready sandbox, in the order of their UIDs. It blocks, and forgets all other pods.
  func locate(_ records: [String: PodRecord], _ reader: CgroupReader) -> [Pod] {
    let earlier = known.withLock { $0 }
    var found: Paths = [:]
    var pods: [Pod] = []
    for (uid, record) in records.sorted(by: { $0.key < $1.key }) {
      guard let sandbox = record.sandboxes.last, sandbox.state == .ready else { continue }
      var pod = Pod(uid: uid, record: record, sandbox: sandbox)
      pod.cgroup = earlier[sandbox.id]?.cgroup ?? cgroups.find(podUID: uid)
      if let cgroup = pod.cgroup {
        for id in [sandbox.id] + pod.runningContainers.map(\.id) {
          pod.members[id] =
            earlier[sandbox.id]?.members[id]
            ?? ContainerCgroupName.candidates(id: id, podCgroup: cgroup).first(where: reader.exists)
        }
        found[sandbox.id] = (cgroup, pod.members)
      }
      pods.append(pod)
    }
    known.withLock { $0 = found }
    return pods
  }
}
