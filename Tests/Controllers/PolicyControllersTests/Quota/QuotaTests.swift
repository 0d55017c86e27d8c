import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeSchema
import KubeTypes
import Testing

@testable import PolicyControllers

@Suite("Resource quotas")
struct QuotaTests {
  private let cluster: InMemoryCluster

  init() throws { cluster = try InMemoryCluster(controllers: [ResourceQuotaController()]) }

  private var used: [String: String] {
    cluster.get(ResourceQuota.self, "quota")!.status.used.dictionary.mapValues(\.canonical)
  }

  private func add(_ kind: String, _ name: String, _ rest: String) throws {
    try cluster.apply("{apiVersion: v1, kind: \(kind), metadata: {name: \(name)}, \(rest)}")
    try cluster.settle()
  }

  private func addQuota(_ names: some Sequence<String>, _ scope: String = "") throws {
    try add(
      "ResourceQuota", "quota",
      "spec: {hard: {\(names.map { "\($0): '9Gi'" }.joined(separator: ", "))}, \(scope)}")
  }

  private func addPod(_ name: String, resources: String = "", _ spec: String = "") throws {
    try add("Pod", name, "spec: {containers: [{name: a, image: a, resources: {\(resources)}}], \(spec)}")
  }

  @Test func `a resource claim uses the most devices of each class that it could get`() throws {
    let expected = [
      "count/resourceclaims.resource.k8s.io": "1", "gpu.deviceclass.resource.k8s.io/devices": "5",
      "nic.deviceclass.resource.k8s.io/devices": "32",
    ]
    try addQuota(expected.keys)

    try cluster.apply(
      """
      {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: a}, spec: {devices: {requests: [
        {name: a, exactly: {deviceClassName: gpu, count: 2}},
        {name: b, firstAvailable: [{name: c, deviceClassName: gpu}, {name: d, deviceClassName: gpu, count: 3},
          {name: e, deviceClassName: nic, allocationMode: All}]}]}}}
      """)
    try cluster.settle()

    #expect(used == expected)
  }

  private func addGPUQuota() throws {
    try cluster.apply(
      "{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {extendedResourceName: x.io/gpu}}"
    )
    try add(
      "ResourceQuota", "quota",
      "spec: {hard: {requests.x.io/gpu: '2', requests.deviceclass.resource.kubernetes.io/gpu: '9'}}")
  }

  private func addClaim(_ name: String, count: Int, for pod: Pod? = nil) throws {
    let owned = pod.map {
      "annotations: {resource.kubernetes.io/extended-resource-claim: 'true'}, "
        + "ownerReferences: [{apiVersion: v1, kind: Pod, name: \($0.name), uid: '\($0.uid)', controller: true}]"
    }
    try cluster.apply(
      """
      {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: \(name), \(owned ?? "")},
        spec: {devices: {requests: [{name: a, exactly: {deviceClassName: gpu, count: \(count)}}]}}}
      """)
    try cluster.settle()
  }

  @Test func `claims and pods share the quota on a class's extended resource`() throws {
    try addGPUQuota()

    try addClaim("a", count: 1)
    try addPod("a", resources: "limits: {x.io/gpu: 1}")

    #expect(used == ["requests.x.io/gpu": "2", "requests.deviceclass.resource.kubernetes.io/gpu": "1"])
    #expect(throws: (any Error).self) { try addClaim("b", count: 1) }
  }

  @Test func `a pod's charge covers the scheduler's claim for it, and no other`() throws {
    try addGPUQuota()
    try addPod("a", resources: "limits: {x.io/gpu: 2}")
    let pod = try #require(cluster.get(Pod.self, "a"))

    try addClaim(ResourceClaim.extendedKey(forPod: pod.key, uid: pod.uid).name, count: 2, for: pod)
    #expect(used == ["requests.x.io/gpu": "2", "requests.deviceclass.resource.kubernetes.io/gpu": "2"])

    try addClaim("other", count: 1, for: pod)
    #expect(used["requests.x.io/gpu"] == "3")
  }

  @Test("pods use compute resources until they end")
  func compute() throws {
    let expected = [
      "pods": "2", "count/pods": "3", "cpu": "1", "requests.memory": "512Mi", "limits.memory": "2Gi",
      "ephemeral-storage": "0",
      "requests.example.com/gpu": "2", "hugepages-2Mi": "4Mi",
    ]
    try addQuota(expected.keys)
    #expect(used == expected.mapValues { _ in "0" })

    for name in ["a", "b", "c"] {
      try addPod(
        name,
        resources:
          "requests: {cpu: 500m, memory: 256Mi}, limits: {memory: 1Gi, example.com/gpu: 1, hugepages-2Mi: 2Mi}"
      )
    }
    try cluster.finish("c")
    try cluster.advance(by: .seconds(5))

    #expect(used == expected && cluster.get(ResourceQuota.self, "quota")?.status.hard.count == expected.count)
    #expect(try cluster.isAtRest())
  }

  @Test("a count from a stale cache does not undo a charge")
  func staleCount() throws {
    try add("ResourceQuota", "quota", "spec: {hard: {pods: '2'}}")
    cluster.process("controller-manager")?.delayWatches(of: Pod.resource, by: .seconds(2), for: .seconds(5))

    for name in ["a", "b"] { try addPod(name) }
    try cluster.advance(by: .seconds(1))

    #expect(used == ["pods": "2"])
    #expect(throws: APIStatus.self) { try addPod("c") }
  }

  @Test("the charge of a failed write is returned, and an old object's at once")
  func refunds() throws {
    try addQuota(["pods"])
    try addPod("a")
    let copy = try #require(cluster.get(Pod.self, "a")).with { $0.metadata.resourceVersion = "" }

    #expect(throws: APIStatus.self) { try cluster.create(copy) }
    #expect(used == ["pods": "2"])
    try cluster.advance(by: .seconds(5))
    #expect(used == ["pods": "1"])
    try cluster.delete(Pod.self, "a")
    try cluster.settle()

    #expect(used == ["pods": "0"])
  }

  @Test("a pod that is stuck terminating stops counting")
  func stuck() throws {
    try addQuota(["pods"])
    try addPod("a", "nodeName: lost")

    try cluster.delete(Pod.self, "a")
    try cluster.advance(by: .seconds(58))
    #expect(used == ["pods": "1"])
    try cluster.advance(by: .seconds(3))

    #expect(used == ["pods": "0"])
  }

  @Test(
    "scopes select pods",
    arguments: [
      ("scopes: [BestEffort]", "3"), ("scopes: [NotBestEffort]", "1"), ("scopes: [Terminating]", "1"),
      ("scopes: [NotTerminating, BestEffort]", "2"), ("scopes: [CrossNamespacePodAffinity]", "1"),
      ("scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: In, values: [high]}]}", "1"),
      (
        "scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: NotIn, values: [high]}]}",
        "3"
      ),
    ])
  func scopes(_ scope: String, _ count: String) throws {
    try cluster.apply(
      "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 1}")
    try addPod("burstable", resources: "requests: {cpu: 1}")
    try addPod("deadline", "activeDeadlineSeconds: 5")
    try addPod("important", "priorityClassName: high")
    try addPod(
      "near",
      "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone, namespaces: [x]}]}}"
    )

    try addQuota(["pods"], scope)

    #expect(used == ["pods": count])
  }

  @Test("Services use node ports and load balancers, and claims use storage by class")
  func servicesAndClaims() throws {
    let expected = [
      "services": "3", "services.nodeports": "2", "services.loadbalancers": "1",
      "persistentvolumeclaims": "2",
      "requests.storage": "3Gi", "gold.storageclass.storage.k8s.io/requests.storage": "2Gi",
      "gold.storageclass.storage.k8s.io/persistentvolumeclaims": "1",
    ]
    try addQuota(expected.keys)

    try add("Service", "a", "spec: {ports: [{port: 1}]}")
    try add("Service", "b", "spec: {type: NodePort, ports: [{name: a, port: 1}, {name: b, port: 2}]}")
    try add(
      "Service", "c", "spec: {type: LoadBalancer, allocateLoadBalancerNodePorts: false, ports: [{port: 1}]}")
    for (name, size) in [("gold", "2Gi"), ("iron", "1Gi")] {
      try add(
        "PersistentVolumeClaim", name,
        "spec: {storageClassName: \(name), accessModes: [ReadWriteOnce], resources: {requests: {storage: \(size)}}}"
      )
    }

    #expect(used == expected)
  }

  @Test("any served resource is counted, and an unknown one is left out")
  func counts() throws {
    try addQuota(["secrets", "resourcequotas", "count/replicasets.apps", "count/widgets.example.com"])
    #expect(used == ["secrets": "0", "resourcequotas": "1", "count/replicasets.apps": "0"])

    try cluster.addWorkload("ReplicaSet", replicas: 0)
    for name in ["a", "b"] { try add("Secret", name, "type: Opaque") }
    try cluster.delete(Secret.self, "a")
    try cluster.advance(by: .seconds(5))

    #expect(used == ["secrets": "1", "resourcequotas": "1", "count/replicasets.apps": "1"])
    #expect(try cluster.isAtRest())
  }

  @Test("a custom resource is watched while it is served and counted")
  func customResource() throws {
    try addQuota(["count/widgets.example.com"])
    var controller = ResourceQuotaController()
    var cache = Cache(for: controller)
    cache.put(try #require(cluster.get(ResourceQuota.self, "quota")))
    func run(at seconds: Int, _ served: JSONValue) -> ReconcilePlan<ResourceQuotaController.Step>? {
      let context = ReconcileContext(cache: cache, now: cluster.now, uptime: .seconds(seconds))
      return controller.run(ResourceQuotaController.watchesKey, in: context) { _ in .success(served) }.last
    }

    #expect(run(at: 0, [])?.subscribed.isEmpty == true)
    #expect(run(at: 10, try discovery())?.subscribed.count == 1)
    #expect(run(at: 20, try discovery())?.subscribed.isEmpty == true)
    #expect(run(at: 30, [])?.unsubscribed.map(\.resource) == ["widgets"])
  }
}
