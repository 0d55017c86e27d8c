package import KubeTypes

extension DeviceManager {
  package struct Amount: Equatable, Sendable {
    package var capacity: Int
    package var allocatable: Int
  }

  /// Some plugins offer thousands of slices of one device, and a pod's status must stay small enough to be written.
  private static let maxReportedDevices = 256

  /// What the Node is to show of each resource that has or had a plugin.
  package var amounts: [String: Amount] {
    resources.mapValues {
      Amount(capacity: $0.list.devices.count, allocatable: $0.isServed ? $0.list.healthyIDs.count : 0)
    }
  }

  /// The lists of the resources whose plugin is connected.
  package var servedLists: [String: DeviceList] { resources.filter(\.value.isServed).mapValues(\.list) }

  /// Whether a pod that has been added may have a sandbox.
  package func mayStart(podUID uid: String) -> Bool {
    claims[uid].map { $0.phase == .started || $0.phase == .inherited } ?? true
  }

  package func assignments(ofPod uid: String) -> [DeviceAssignment] { claims[uid]?.assignments ?? [] }

  package func devices(ofPod uid: String, container: String) -> ContainerDevices {
    guard let claim = claims[uid] else { return ContainerDevices() }
    var devices = ContainerDevices(claim.assignments.filter { $0.container == container })
    let missing = claim.pending.first { $0.container == container && mayHavePlugin($0.resource) }
    if let refusal = claim.refusals.first(where: { $0.request.container == container }) {
      devices.problem = "\(refusal.cause); delete the pod"
    } else if let missing, resources[missing.resource] == nil {
      devices.problem = Self.waitForNode(about: missing.resource)
    } else if let missing {
      devices.problem =
        claim.phase == .inherited
        ? "it is not known which devices of \(missing.resource) the container had; delete the pod"
        : "the container has no devices of \(missing.resource) yet"
    } else if claim.version > savedVersion {
      devices.problem = "the pod's devices have not been recorded yet"
    }
    return devices
  }

  /// The `allocatedResourcesStatus` of the pod's containers, by their names (KEP-4680). What was `reported` stays
  /// while a plugin has yet to register with this kubelet, and after the pod has ended.
  package func health(ofPod uid: String, reported: [String: [ResourceStatus]]) -> [String: [ResourceStatus]] {
    guard let claim = claims[uid] else { return reported }
    var statuses: [String: [ResourceStatus]] = [:]
    for assignment in claim.assignments.sorted(by: { $0.resource < $1.resource })
    where !claim.initializers.contains(assignment.container) {
      let (name, resource) = (assignment.resource, resources[assignment.resource])
      if case .awaited = resource?.state,
        let former = reported[assignment.container]?.first(where: { $0.name == name })
      {
        statuses[assignment.container, default: []].append(former)
        continue
      }
      let devices = assignment.devices.keys.sorted().map { id -> (health: String, id: String) in
        guard let resource, resource.isServed, let device = resource.list.devices[id] else {
          return ("Unknown", id)
        }
        return (device.isHealthy ? "Healthy" : "Unhealthy", id)
      }
      let shown = devices.filter { $0.health != "Healthy" } + devices.filter { $0.health == "Healthy" }
      var status = ResourceStatus()
      status.name = name
      status.resources = shown.prefix(Self.maxReportedDevices).map { health, id in
        ResourceHealth.with { ($0.resourceID, $0.health) = (id, health) }
      }
      statuses[assignment.container, default: []].append(status)
    }
    return statuses
  }
}
