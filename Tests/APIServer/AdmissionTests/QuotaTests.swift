import KubeObject
import KubeSchema
import Testing

@testable import Admission

/// An object of the namespace `team`.
func teamObject(_ name: String, _ fields: String) throws -> JSONValue {
  try YAML.parse(Array("{metadata: {name: \(name), namespace: team}, \(fields)}".utf8))
}

func podWith(_ resources: String, _ spec: String = "") throws -> JSONValue {
  try teamObject("web", "spec: {containers: [{name: app, resources: {\(resources)}}], \(spec)}")
}

func claimOf(_ size: String, _ more: String = "") throws -> JSONValue {
  try teamObject("data", "spec: {resources: {requests: {storage: \(size)}}}, \(more)")
}

@Suite("Quota admission")
struct QuotaAdmissionTests {
  private func quota(_ name: String = "q", hard: String, used: String, spec: String = "") throws -> (
    GroupResource, JSONValue
  ) {
    (.quotas, try teamObject(name, "spec: {\(spec)}, status: {hard: {\(hard)}, used: {\(used)}}"))
  }

  private func used(_ cluster: Cluster, _ name: String = "q") async throws -> JSONValue? {
    try await cluster.objects.object(.quotas, namespace: "team", name: name, isNewest: true)?.at(
      "status", "used")
  }

  @Test("a pod is charged, and the next is refused although the cache is behind")
  func exceeded() async throws {
    let cluster = Cluster([
      try quota(hard: "pods: '1', requests.cpu: '1', secrets: '1'", used: "pods: '0', requests.cpu: '0'")
    ])
    let pod = try podWith("requests: {cpu: 600m}")

    _ = try await cluster.write(pod, .pods)

    #expect(try await used(cluster) == ["pods": "1", "requests.cpu": "600m"])
    #expect(
      await cluster.refusal(pod, .pods) == """
        403 pods "web" is forbidden: exceeded quota: q, requested: pods=1,requests.cpu=600m, \
        used: pods=1,requests.cpu=600m, limited: pods=1,requests.cpu=1
        """)
  }

  @Test("a user's claim is charged, although it says that it is for a pod that has been charged")
  func claimForPod() async throws {
    let cluster = Cluster([
      try quota(hard: "requests.x.io/gpu: '1'", used: "requests.x.io/gpu: '1'"),
      (
        resource("resource.k8s.io", "deviceclasses"),
        ["metadata": ["name": "gpu"], "spec": ["extendedResourceName": "x.io/gpu"]]
      ),
    ])
    var owner = try podWith("requests: {x.io/gpu: '1'}")
    owner.set("metadata", "uid", to: "u")
    cluster.objects.put(.pods, owner)
    var claim = try teamObject(
      "c", "spec: {devices: {requests: [{name: a, exactly: {deviceClassName: gpu, count: 1}}]}}")
    claim.set("metadata", "annotations", to: ["resource.kubernetes.io/extended-resource-claim": "true"])
    claim.set(
      "metadata", "ownerReferences",
      to: [["apiVersion": "v1", "kind": "Pod", "name": "web", "uid": "u", "controller": true]])

    let refusal = await cluster.refusal(claim, resource("resource.k8s.io", "resourceclaims"))

    #expect(refusal.contains("exceeded quota: q, requested: requests.x.io/gpu=1"))
  }

  @Test("a pod must name what is limited, and the usage must be known")
  func preconditions() async throws {
    let cluster = Cluster([try quota(hard: "cpu: '1', limits.memory: 1Gi", used: "cpu: '0'")])

    let vague = await cluster.refusal(try podWith(""), .pods)
    let exact = await cluster.refusal(try podWith("", "resources: {limits: {memory: 1Mi}}"), .pods)

    #expect(vague.hasSuffix("failed quota: q: must specify cpu for: app; limits.memory for: app"))
    #expect(exact.hasSuffix("status unknown for quota: q, resources: cpu,limits.memory"))
  }

  @Test("a dry run, a refusal by another quota and a pod outside the scope charge nothing")
  func notCharged() async throws {
    let cluster = Cluster([
      try quota(hard: "count/deployments.apps: '5'", used: "count/deployments.apps: '0'"),
      try quota("z", hard: "count/deployments.apps: '0'", used: "count/deployments.apps: '0'"),
      try quota("s", hard: "secrets: '1'", used: "secrets: '0'"),
      try quota("t", hard: "pods: '0'", used: "pods: '0'", spec: "scopes: [Terminating]"),
    ])

    #expect(
      await cluster.refusal(try teamObject("a", ""), resource("apps", "deployments")).contains("quota: z"))
    _ = try await cluster.write(teamObject("a", ""), .core("secrets"), isDryRun: true)
    _ = try await cluster.write(podWith(""), .pods)

    #expect(cluster.objects.quotaWrites == 0)
    let moved = await cluster.refusal(
      try podWith("", "activeDeadlineSeconds: 9"), .pods, old: try podWith(""))
    #expect(moved.contains("exceeded quota: t"))
  }

  @Test("an update is charged for its growth only")
  func growth() async throws {
    let cluster = Cluster([
      try quota(hard: "cpu: '2', services.nodeports: '0'", used: "cpu: '1', services.nodeports: '0'")
    ])
    func resize(_ old: String, _ new: String) async throws -> String {
      await cluster.refusal(
        try podWith("requests: {cpu: \(new)}"), .pods, old: try podWith("requests: {cpu: \(old)}"),
        subresource: "resize")
    }
    let service = try teamObject("s", "spec: {type: ClusterIP, ports: [{port: 1}]}")
    let exposed = try teamObject("s", "spec: {type: NodePort, ports: [{port: 1}]}")

    #expect(try await resize("1", "1500m") == "")
    #expect(try await resize("1500m", "1") == "")
    #expect(try await resize("1", "2").contains("requested: cpu=1, used: cpu=1500m"))
    #expect(await cluster.refusal(exposed, .services, old: service).contains("services.nodeports=1"))
  }

  @Test("storage that is already allocated is charged beyond the limit")
  func allocated() async throws {
    let cluster = Cluster([try quota(hard: "requests.storage: 2Gi", used: "requests.storage: 1Gi")])
    let grown = try claimOf("1Gi", "status: {allocatedResources: {storage: 3Gi}}")

    #expect(await cluster.refusal(try claimOf("3Gi"), .claims).contains("exceeded quota"))
    _ = try await cluster.write(grown, .claims, old: claimOf("1Gi"), subresource: "status")

    #expect(try await used(cluster) == ["requests.storage": "3Gi"])
  }

  @Test("concurrent requests at two servers get exactly the quota")
  func race() async throws {
    let cluster = Cluster([try quota(hard: "secrets: '25'", used: "secrets: '0'")])
    let servers = [cluster, Cluster(sharing: cluster.objects)]
    let secret = try teamObject("a", "")

    let granted = await withTaskGroup(of: Bool.self) { group in
      for number in 0..<80 {
        group.addTask { await servers[number % 2].refusal(secret, .core("secrets")).isEmpty }
      }
      return await group.reduce(0) { $0 + ($1 ? 1 : 0) }
    }

    #expect(granted == 25)
    #expect(try await used(cluster) == ["secrets": "25"])
  }
}
