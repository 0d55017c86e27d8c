import KubeObject
import KubeSchema
import Testing

@testable import Admission

@Suite("Limit ranges")
struct LimitRangerTests {
  private func cluster(_ item: String) throws -> Cluster {
    Cluster([(LimitRanger.ranges, try teamObject("range", "spec: {limits: [{\(item)}]}"))])
  }

  @Test("containers get the defaults that they lack, and the pod says so")
  func defaults() async throws {
    let cluster = try cluster(
      "type: Container, default: {cpu: '1', memory: 1Gi}, defaultRequest: {cpu: 100m}")

    let pod = try await cluster.write(podWith("limits: {cpu: '2'}", "initContainers: [{name: setup}]"), .pods)

    #expect(
      pod.array(at: "spec", "containers")[0]["resources"]
        == ["limits": ["cpu": "2", "memory": "1Gi"], "requests": ["cpu": "100m"]])
    #expect(
      pod.annotations["kubernetes.io/limit-ranger"]?.string == """
        LimitRanger plugin set: cpu request for container app; memory limit for container app; \
        cpu request for init container setup; cpu, memory limit for init container setup
        """)
  }

  @Test(
    "a pod outside a range is refused",
    arguments: [
      ("type: Container, min: {cpu: 200m}", "minimum cpu usage per Container is 200m, but request is 100m"),
      ("type: Container, max: {cpu: 200m}", "maximum cpu usage per Container is 200m, but limit is 250m"),
      (
        "type: Pod, min: {memory: 1Mi}, max: {memory: 1Gi}",
        "[minimum memory usage per Pod is 1Mi.  No request is specified, "
          + "maximum memory usage per Pod is 1Gi.  No limit is specified]"
      ),
      (
        "type: Pod, maxLimitRequestRatio: {cpu: '2'}",
        "cpu max limit to request ratio per Pod is 2, but provided ratio is 2.500000"
      ),
      ("type: Pod, min: {cpu: 100m}, max: {cpu: 250m}, maxLimitRequestRatio: {cpu: 2500m}", ""),
    ])
  func bounds(_ item: String, _ problem: String) async throws {
    let pod = try podWith("requests: {cpu: 100m}, limits: {cpu: 250m}")
    let expected = problem.isEmpty ? "" : "403 pods \"web\" is forbidden: \(problem)"

    #expect(try await cluster(item).refusal(pod, .pods) == expected)
    #expect(try await cluster(item).refusal(pod, .pods, old: pod, subresource: "resize") == expected)
    #expect(try await cluster(item).refusal(pod, .pods, old: pod) == "")
  }

  @Test("a claim must lie within the range unless it is being deleted")
  func claims() async throws {
    let cluster = try cluster("type: PersistentVolumeClaim, min: {storage: 1Gi}, max: {storage: 2Gi}")
    var deleted = try claimOf("3Gi")
    deleted.set("metadata", "deletionTimestamp", to: "2030-01-01T00:00:00Z")

    #expect(await cluster.refusal(try claimOf("2Gi"), .claims) == "")
    #expect(await cluster.refusal(try claimOf("3Gi"), .claims).hasSuffix("is 2Gi, but request is 3Gi"))
    #expect(await cluster.refusal(deleted, .claims, old: deleted) == "")
  }
}
