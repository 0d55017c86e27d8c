import ControllerRuntime
import KubeSchema
import KubeTypes
import ResourceClaims

/// The watches of the scheduler. The roles of `system:kube-scheduler` allow all of them, but for `deviceTaintRules` on a
/// kube-apiserver without that feature.
enum Feed: Int, CaseIterable, Sendable {
  case nodes, pods, namespaces, services, replicationControllers, replicaSets, statefulSets, disruptionBudgets
  case claims, volumes, storageClasses, csiNodes, csiDrivers, storageCapacities, volumeAttachments
  case resourceClaims, resourceSlices, deviceClasses, deviceTaintRules

  /// Only pods with ResourceClaims wait for these to be listed.
  static let devices: [Feed] = [.resourceClaims, .resourceSlices, .deviceClasses, .deviceTaintRules]
  static let required = allCases.filter { !devices.contains($0) }

  var id: SubscriptionID { SubscriptionID(rawValue) }

  var subscription: Subscription {
    switch self {
    case .nodes: Subscription(Node.resource)
    // Selecting by phase would cost the API server more for every change than the finished pods cost here.
    case .pods: Subscription(Pod.resource)
    case .namespaces: Subscription(Namespace.resource, onlyMetadata: true)
    case .services: Subscription(Service.resource)
    case .replicationControllers: Subscription(ReplicationController.resource)
    case .replicaSets: Subscription(ReplicaSet.resource)
    case .statefulSets: Subscription(StatefulSet.resource)
    case .disruptionBudgets: Subscription(PodDisruptionBudget.resource)
    case .claims: Subscription(PersistentVolumeClaim.resource)
    case .volumes: Subscription(PersistentVolume.resource)
    case .storageClasses: Subscription(StorageClass.resource)
    case .csiNodes: Subscription(CSINode.resource)
    case .csiDrivers: Subscription(CSIDriver.resource)
    case .storageCapacities: Subscription(CSIStorageCapacity.resource)
    case .volumeAttachments: Subscription(VolumeAttachment.resource)
    case .resourceClaims: Subscription(ResourceClaim.resource)
    case .resourceSlices: Subscription(ResourceSlice.resource)
    case .deviceClasses: Subscription(DeviceClass.resource)
    case .deviceTaintRules: Subscription(DeviceTaintRule.resource)
    }
  }
}
