import InMemoryCluster
import KubeObject
import KubeTypes
import Testing

@testable import BatchControllers

@Suite("Indexed Jobs")
struct IndexedJobTests {
  private func indexed(_ spec: String) throws -> BatchScenario {
    try BatchScenario(job: "completionMode: Indexed, \(spec)")
  }

  @Test("the lowest free indexes run, and each pod knows its own")
  func indexes() throws {
    let job = try indexed("completions: 4, parallelism: 2")

    try job.finish(index: 1)

    #expect(job.activeIndexes == [0, 2] && job.status.completedIndexes == "1" && job.status.succeeded == 1)
    let pod = try #require(job.active.last)
    #expect(
      pod.name.hasPrefix("work-2-") && pod.spec.hostname == "work-2" && pod.labels[JobPod.indexKey] == "2")
    #expect(pod.spec.containers[0].env.map(\.name) == ["JOB_COMPLETION_INDEX"])
  }

  @Test("a second pod of an index is deleted without counting")
  func duplicate() throws {
    let job = try indexed("completions: 2, parallelism: 2")
    var copy = job.active[0]
    (copy.metadata.name, copy.metadata.uid, copy.metadata.resourceVersion) = ("copy", "", "")

    try job.cluster.create(copy)
    try job.cluster.settle()

    #expect(job.activeIndexes == [0, 1] && job.status.failed == 0)
  }

  @Test("an elastic Job forgets the indexes that it is scaled down by")
  func elastic() throws {
    let job = try indexed("completions: 4, parallelism: 4")
    try job.finish(index: 0)
    try job.finish(index: 3)

    try job.patchJob("completions: 2, parallelism: 2")

    #expect(job.activeIndexes == [1] && job.status.completedIndexes == "0")
    #expect(job.status.succeeded == 1 && job.status.failed == 0)
  }

  @Test("each index has its own limit and back-off")
  func limitPerIndex() throws {
    let job = try indexed("completions: 3, parallelism: 2, backoffLimitPerIndex: 1")

    try job.finish(index: 1, exitCode: 1)
    try job.finish(index: 0)
    #expect(job.activeIndexes == [2])
    try job.cluster.advance(by: .seconds(10))
    #expect(job.active.map { $0.annotations[JobPod.failureCountKey] } == ["1", "0"])
    try job.finish(index: 1, exitCode: 1)
    try job.finish(index: 2)

    #expect(job.conditions.last == "Failed/FailedIndexes" && job.status.failed == 2)
    #expect(job.status.failedIndexes == "1" && job.status.completedIndexes == "0,2")
  }

  @Test("FailIndex skips the retries, and too many failed indexes end the Job")
  func failIndex() throws {
    let job = try indexed(
      """
      completions: 3, parallelism: 1, backoffLimitPerIndex: 5, maxFailedIndexes: 1, \
      podFailurePolicy: {rules: [{action: FailIndex, onExitCodes: {operator: In, values: [7]}}]}
      """)

    try job.finish(index: 0, exitCode: 7)
    try job.finish(index: 1, exitCode: 7)

    #expect(job.conditions.last == "Failed/MaxFailedIndexesExceeded")
    #expect(job.status.failedIndexes == "0,1" && job.status.failed == 2 && job.pods.count == 2)
  }

  @Test(
    "a success policy ends the Job early, and the other pods do not count as failed",
    arguments: ["succeededCount: 2", "succeededIndexes: '0,2'", "succeededIndexes: '1-3', succeededCount: 1"])
  func successPolicy(_ rule: String) throws {
    let job = try indexed("completions: 4, parallelism: 4, successPolicy: {rules: [{\(rule)}]}")

    try job.finish(index: 0)
    #expect(job.conditions.isEmpty)
    try job.finish(index: 2)

    #expect(job.conditions == ["SuccessCriteriaMet/SuccessPolicy", "Complete/SuccessPolicy"])
    #expect(job.pods.count == 2 && job.status.failed == 0)
  }

  @Test(
    "pods that the kubelet refuses are replaced slowly",
    arguments: [
      ("backoffLimitPerIndex: 0", 5...8),
      ("podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]}", 2...2),
    ])
  func refusedPods(_ policy: String, expected: ClosedRange<Int>) throws {
    let job = try indexed("completions: 1000, parallelism: 1, \(policy)")
    let refusal =
      "status: {phase: Failed, reason: OutOfcpu, conditions: [{type: DisruptionTarget, status: 'True'}]}"

    for _ in 0..<40 {
      for pod in job.active { try job.cluster.patch(Pod.self, pod.name, subresource: "status", refusal) }
      try job.cluster.advance(by: .milliseconds(500))
    }

    #expect(expected.contains(job.pods.count))
  }
}
