import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes
import StorageControllers

/// Each `spec` is more fields in YAML's flow style.
extension InMemoryCluster {
  static func withStorageControllers(seed: UInt64 = 1) throws -> InMemoryCluster {
    try InMemoryCluster(controllers: StorageControllerSet.all(), seed: seed)
  }

  var manager: HostedProcess { process("controller-manager")! }

  func addVolume(
    _ name: String, size: String = "1Gi", modes: String = "ReadWriteOnce", annotations: String = "",
    source: String = "hostPath: {path: /data}", spec: String = ""
  ) throws {
    try apply(
      """
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: \(name), annotations: {\(annotations)}}
      spec: {capacity: {storage: \(size)}, accessModes: [\(modes)], \(source), \(spec)}
      """)
  }

  func addClaim(_ name: String, size: String = "1Gi", modes: String = "ReadWriteOnce", spec: String = "")
    throws
  {
    try apply(
      """
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: \(name)}
      spec: {resources: {requests: {storage: \(size)}}, accessModes: [\(modes)], \(spec)}
      """)
  }

  func addClass(_ name: String, provisioner: String = "example.com/disk", more: String = "") throws {
    try apply(
      """
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: {name: \(name)}
      provisioner: \(provisioner)
      \(more)
      """)
  }

  func addPod(_ name: String, claim: String, on node: String = "") throws {
    try apply(
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: \(name)}
      spec:
        nodeName: "\(node)"
        containers: [{name: c, image: i}]
        volumes: [{name: data, persistentVolumeClaim: {claimName: \(claim)}}]
      """)
  }

  func claim(_ name: String) -> PersistentVolumeClaim? { get(PersistentVolumeClaim.self, name) }
  func volume(_ name: String) -> PersistentVolume? { get(PersistentVolume.self, name) }
}
