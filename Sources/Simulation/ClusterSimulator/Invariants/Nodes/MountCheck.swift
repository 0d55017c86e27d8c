internal import InMemoryCluster
internal import KubeObject
internal import KubeTypes
internal import Kubelet
internal import SimulatedNodes
internal import VolumeManager

/// A CSI volume is mounted on one machine at most, is not detached while it is mounted, and is published for each
/// container that starts. Never relaxed: the out-of-service taint is put only on machines without power.
struct MountCheck: WriteCheck {
  func check(_ write: Write, in audit: Audit) {
    guard let (old, new) = write.change.views(VolumeAttachment.self), let old, new == nil,
      let name = old.spec.source.persistentVolumeName,
      audit.world.machines.machine(named: old.spec.nodeName)?.driver.mounts.contains(where: {
        $0.record.name == name
      })
        == true
    else { return }
    audit.world.violate(
      .mounts, "\(name) is detached from \(old.spec.nodeName) while it is mounted", about: name)
  }

  static func check(_ call: VolumeCall, problem: String?, on machine: SimulatedMachine, _ audit: Audit) {
    let name = call.record.name
    if let problem { audit.world.violate(.mounts, "on \(machine.name), \(name) \(problem)", about: name) }
    let holders = audit.world.machines.all.filter { $0.driver.isMounted(call.record.uniqueName) }.map(\.name)
    if holders.count > 1 { audit.world.violate(.mounts, "\(name) is mounted on \(holders)", about: name) }
  }

  static func check(_ call: RuntimeCall, on machine: SimulatedMachine, _ audit: Audit) {
    guard case .startContainer = call.operation else { return }
    for use in VolumeConnection.uses(of: call.pod, in: audit.cluster)
    where !machine.driver.mounts.contains(FoundVolume(use.record, podUID: call.podUID)) {
      audit.world.violate(
        .mounts, "\(call.pod.name) starts on \(machine.name) without its volume", about: use.record.name)
    }
  }
}
