package import DeviceAllocation
internal import KubeObject
package import KubeTypes
internal import SwiftProtobuf

/// The node's pods and devices at one moment, as the pod resources API shows them.
package struct PodResources: Sendable {
  private let pods: [Pod]
  private let devices: DeviceManager
  private let claims: ClaimManager

  /// The pods are those that have been admitted and have not ended.
  package init(pods: [Pod], devices: DeviceManager, claims: ClaimManager = ClaimManager()) {
    self.pods = pods
    self.claims = claims
    self.devices = devices
  }

  var list: ListedPods { .with { $0.pods = pods.map(listed) } }

  /// The messages of v1alpha1 are those of v1 without the topology, CPUs and claims, and it shows no sidecars.
  var alphaList: ListedPods {
    var list = list
    for (index, pod) in pods.enumerated() {
      list.pods[index].containers = list.pods[index].containers.suffix(pod.spec.containers.count).map {
        var container = $0
        container.claims = []
        container.cpus = []
        for index in container.devices.indices { container.devices[index].clearTopology() }
        return container
      }
    }
    return list
  }

  var allocatable: ListedAllocatableResources {
    let all = devices.servedLists.sorted { $0.key < $1.key }.flatMap { resource, list in
      Self.listed(list.devices.filter(\.value.isHealthy).mapValues(\.numaNodes), of: resource)
    }
    let cpus = (devices.cpuPolicy?.allocatable ?? []).sorted().map { Int64($0) }
    return .with { ($0.devices, $0.cpus) = (all, cpus) }
  }

  func pod(named name: String, in namespace: String) -> ListedPod? {
    pods.first { $0.name == name && $0.namespace == namespace }.map(listed)
  }

  /// Init containers are left out, unless they are sidecars: others may have their devices.
  private func listed(_ pod: Pod) -> ListedPod {
    let assignments = Dictionary(grouping: devices.assignments(ofPod: pod.uid), by: \.container)
    var listed = ListedPod()
    (listed.name, listed.namespace) = (pod.name, pod.namespace)
    for spec in pod.spec.initContainers.filter({ $0.restartPolicy == .always }) + pod.spec.containers {
      var container = ListedContainer()
      container.name = spec.name
      container.claims = claims.records(ofPod: pod.uid, container: spec).map(ListedClaim.init)
      container.cpus = devices.exclusiveCPUs(ofPod: pod.uid, container: spec.name).sorted().map { Int64($0) }
      container.devices = (assignments[spec.name] ?? []).flatMap { Self.listed($0.devices, of: $0.resource) }
      listed.containers.append(container)
    }
    return listed
  }

  /// As upstream, there is an entry for each device and each of its NUMA nodes.
  private static func listed(_ devices: [String: [Int64]], of resource: String) -> [ListedDevices] {
    devices.sorted { $0.key < $1.key }.flatMap { id, nodes -> [ListedDevices] in
      let device = ListedDevices.with { ($0.resourceName, $0.ids) = (resource, [id]) }
      guard !nodes.isEmpty else { return [device] }
      return nodes.map { node in
        var located = device
        located.topology.nodes = [.with { $0.id = node }]
        return located
      }
    }
  }
}

extension ListedClaim {
  fileprivate init(_ record: ClaimRecord) {
    self.init()
    (name, namespace) = (record.key.name, record.key.namespace)
    for (driver, prepared) in record.devices.sorted(by: { $0.key < $1.key }) {
      for device in prepared {
        var listed = ListedClaimDevice()
        (listed.driver, listed.pool, listed.name, listed.shareID) = (
          driver, device.pool, device.name, device.shareID
        )
        listed.cdiDevices = device.cdiNames.map { name in .with { $0.name = name } }
        devices.append(listed)
      }
    }
  }
}
