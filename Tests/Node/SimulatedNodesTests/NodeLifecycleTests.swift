import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import SimulatedNodes
import Testing

@Suite("Simulated nodes, their addresses and their volumes")
struct NodeLifecycleTests {
  @Test("given three nodes at rest, then only their Leases are renewed")
  func registration() throws {
    let nodes = try NodeCluster(count: 3) { ($0.zones, $0.leaseDuration) = (2, .seconds(4)) }
    _ = nodes.cluster.takeWrites()

    try nodes.advance(10)

    let zones = nodes.cluster.list(Node.self).map { $0.labels["topology.kubernetes.io/zone"] }
    #expect(zones == ["zone-1", "zone-2", "zone-1"])
    #expect(nodes.cluster.takeWrites() == [])
    let leases = nodes.cluster.list(Lease.self, in: "kube-node-lease")
    #expect(leases.map(\.spec.leaseDurationSeconds) == [4, 4, 4])
    #expect(
      leases.allSatisfy {
        $0.spec.renewTime ?? InMemoryCluster.epoch >= nodes.cluster.now.adding(seconds: -1)
      })
  }

  @Test("given that others change its node and pods, then it restores its own part and keeps theirs")
  func recovery() throws {
    let nodes = try NodeCluster()
    try nodes.add()

    try nodes.cluster.patch(
      Node.self, "node-1", subresource: "status",
      "status: {capacity: {example.com/gpu: '2'}, conditions: [{type: Ready, status: Unknown}, {type: Own, status: 'True'}]}"
    )
    try nodes.cluster.patch(
      Pod.self, "web", subresource: "status", "status: {conditions: [{type: Ready, status: 'False'}]}")
    try nodes.advance(0)

    let status = try nodes.node().status
    #expect(status.conditions.filter { $0.status == .true }.map(\.type).sorted() == ["Own", "Ready"])
    #expect(status.allocatable["example.com/gpu"] == Quantity(2))
    #expect(try nodes.pod().isReady)
  }

  @Test("given a restart, then no pod is written, and commands go on from where they were")
  func restart() throws {
    let nodes = try NodeCluster()
    try nodes.add(
      container: "readinessProbe: {tcpSocket: {port: 80}}", spec: "initContainers: [{name: first, image: a}]")
    try nodes.add("done", container: "command: ['true']", spec: "restartPolicy: Never")
    try nodes.add("job", container: "command: [sleep, '20']", spec: "restartPolicy: Never")
    try nodes.advance(10)
    _ = nodes.cluster.takeWrites()

    nodes.process.restart()
    try nodes.advance(9)
    #expect(nodes.cluster.takeWrites() == [])

    try nodes.advance(1)
    #expect(try nodes.pod("job").status.phase == .succeeded)
  }

  @Test(
    "given a small range, restarts and a bad network, then no address is ever in use twice", arguments: 1...3)
  func addresses(seed: Int) throws {
    let nodes = try NodeCluster(seed: UInt64(seed))
    _ = try nodes.cluster.update(Node.self, "node-1") {
      ($0.spec.podCIDR, $0.spec.podCIDRs) = ("10.0.0.0/29", ["10.0.0.0/29"])
    }
    nodes.process.network.responseLoss = 0.2
    nodes.process.network.refusal = 0.2
    func inUse() -> [String] {
      nodes.cluster.list(Pod.self).filter { !$0.isTerminal }.map(\.status.podIP).filter { !$0.isEmpty }
    }

    for number in 1...12 {
      try nodes.add("pod-\(number)")
      if number > 6 { try nodes.cluster.delete(Pod.self, "pod-\(number - 6)") }
      if number % 4 == 0 { nodes.process.restart() }
      try nodes.advance(1)
      #expect(Set(inUse()).count == inUse().count)
    }
    nodes.process.network = NetworkConditions()
    try nodes.advance(60)

    #expect(inUse().sorted() == (2...6).map { "10.0.0.\($0)" })
    #expect(nodes.cluster.list(Pod.self).count == 6)
  }

  @Test(
    "given a deleted node, then it stays away until a restart, and its pods get addresses of the new range")
  func deletion() throws {
    let nodes = try NodeCluster()
    _ = try nodes.cluster.update(Node.self, "node-1") {
      ($0.spec.podCIDR, $0.spec.podCIDRs) = ("10.0.0.0/24", ["10.0.0.0/24"])
    }
    try nodes.add()

    try nodes.cluster.delete(Node.self, "node-1")
    try nodes.advance(10)
    #expect(nodes.cluster.list(Node.self).isEmpty)

    nodes.process.restart()
    try nodes.advance(1)
    #expect(try nodes.node().labels[SimulatedNodes.label] == "true")
    #expect(try nodes.pod().status.podIP.hasPrefix("100.64.1.") && nodes.main().restartCount == 1)
  }

  @Test("given a claim for the simulated class, then its volume is created, and deleted when it is released")
  func provisioning() throws {
    let nodes = try NodeCluster()

    try nodes.cluster.apply(
      """
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data, annotations: {volume.kubernetes.io/storage-provisioner: tern.dev/simulated}}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
      """)
    try nodes.advance(0)
    let volume = try #require(nodes.cluster.list(PersistentVolume.self).first)
    #expect(volume.spec.claimRef?.name == "data" && volume.spec.storageClassName == "simulated")

    _ = try nodes.cluster.update(PersistentVolume.self, volume.name, subresource: "status") {
      $0.status.phase = "Released"
    }
    try nodes.advance(0)
    #expect(nodes.cluster.list(PersistentVolume.self).allSatisfy { $0.isDeleting })
  }

  @Test("given a pod with a claim, then it waits for the binding, and its volume is in use while it runs")
  func volumesInUse() throws {
    let nodes = try NodeCluster()
    try nodes.add(spec: "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]")
    try nodes.advance(1)
    #expect(try nodes.main().state.waiting?.reason == "ContainerCreating")

    try nodes.cluster.apply(
      """
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: disk}
      spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, csi: {driver: example.com, volumeHandle: one}}
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, volumeName: disk}
      status: {phase: Bound}
      """)
    try nodes.advance(5)
    #expect(try nodes.pod().isReady)
    #expect(try nodes.node().status.volumesInUse == ["kubernetes.io/csi/example.com^one"])

    try nodes.cluster.delete(Pod.self, "web")
    try nodes.advance(0)
    #expect(try nodes.node().status.volumesInUse == [])
  }
}
