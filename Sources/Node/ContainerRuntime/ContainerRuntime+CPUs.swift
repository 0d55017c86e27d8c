internal import CRI
package import DeviceAllocation
internal import HTTP2
internal import Kubelet
internal import Logging

/// Keeps containers on their CPUs under the static policy. The shared pool changes whenever a pod takes or frees CPUs.
extension ContainerRuntime {
  /// New containers get these CPUs, and running ones are moved.
  package func assign(_ sets: CPUCheckpoint) {
    cpuSets = sets
    cpuChanges.continuation.yield()
  }

  /// Runs until the task is cancelled.
  func followCPUSets() async {
    for await _ in cpuChanges.stream where cpuSets != nil {
      let known = Set(records.values.flatMap(\.containers).map(\.id))
      appliedCPUs = appliedCPUs.filter { known.contains($0.key) }
      for (uid, record) in records {
        for container in record.containers where container.state == .running {
          await move(container, ofPod: uid)
        }
      }
    }
  }

  private func move(_ container: ContainerRecord, ofPod uid: String) async {
    guard let cpus = cpuSets?.cpus(ofPod: uid, container: container.instance.name) else { return }
    // The runtime leaves alone what an update does not name.
    var resources = CRIResources()
    resources.cpusetCpus = CPUList.text(cpus)
    guard appliedCPUs[container.id] != resources.cpusetCpus else { return }
    do {
      try await client.updateResources(of: container.id, to: resources)
      appliedCPUs[container.id] = resources.cpusetCpus
    } catch {
      // A call that has timed out may still have had its effect.
      appliedCPUs[container.id] = nil
      logger.warning(
        "cannot move a container to its CPUs; trying again",
        metadata: ["uid": "\(uid)", "container": "\(container.instance.name)", "error": "\(error.message)"])
    }
  }
}
