import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@testable import BatchControllers

@Suite("Jobs")
struct JobTests {
  @Test("a Job runs its completions within its parallelism, and then rests")
  func completes() throws {
    let job = try BatchScenario(job: "completions: 3, parallelism: 2")
    #expect(job.status.active == 2 && job.status.ready == 2 && job.status.startTime != nil)

    try job.finish()
    #expect(job.active.count == 2)
    try job.finish()
    #expect(job.active.count == 1)
    try job.finish()

    #expect(job.conditions == ["SuccessCriteriaMet/CompletionsReached", "Complete/CompletionsReached"])
    #expect(job.status.succeeded == 3 && job.status.completionTime != nil)
    #expect(job.pods.count == 3 && !job.pods.contains { $0.hasTrackingFinalizer })
    #expect(job.reasons == ["SuccessfulCreate", "SuccessfulCreate", "SuccessfulCreate", "Completed"])
    #expect(try job.isAtRest())
  }

  @Test("a former leader whose pod watch is behind does not count a pod that its successor has counted")
  func twoLeaders() throws {
    let job = try BatchScenario(job: "completions: 3")
    job.manager.delayWatches(of: Pod.resource, by: .seconds(2), for: .seconds(10))
    try job.cluster.finish(job.active[0].name)
    try job.cluster.advance(by: .seconds(1))

    job.cluster.start([JobController()], name: "successor")
    try job.cluster.advance(by: .seconds(15))

    #expect(job.status.succeeded == 1)
  }

  @Test("in a work queue the first success ends the creation of pods")
  func workQueue() throws {
    let job = try BatchScenario(job: "parallelism: 2")

    try job.finish()
    #expect(job.active.count == 1 && job.conditions.isEmpty)
    try job.finish(exitCode: 1)

    #expect(job.conditions.last == "Complete/CompletionsReached")
    #expect(job.status.succeeded == 1 && job.status.failed == 1)
  }

  @Test("failed pods are replaced after 10 and 20 seconds, also by a new leader, up to the limit")
  func backoff() throws {
    let job = try BatchScenario(job: "backoffLimit: 2")

    for delay in [10, 20] {
      try job.finish(exitCode: 1)
      if delay == 20 { job.manager.restart() }
      try job.cluster.advance(by: .seconds(delay - 2))
      #expect(job.active.isEmpty)
      try job.cluster.advance(by: .seconds(2))
      #expect(job.active.count == 1)
    }
    try job.finish(exitCode: 1)

    #expect(job.conditions == ["FailureTarget/BackoffLimitExceeded", "Failed/BackoffLimitExceeded"])
    #expect(job.status.failed == 3 && job.reasons.last == "BackoffLimitExceeded")
  }

  @Test("restarts of containers count against the limit")
  func restarts() throws {
    let job = try BatchScenario(job: "backoffLimit: 2", restartPolicy: "OnFailure")

    try job.cluster.patch(
      Pod.self, job.active[0].name, subresource: "status",
      "status: {containerStatuses: [{name: main, image: app, restartCount: 2}]}")
    try job.cluster.settle()

    #expect(
      job.conditions.last == "Failed/BackoffLimitExceeded" && job.status.failed == 1 && job.pods.isEmpty)
  }

  @Test("at its deadline a Job stops its pods, and has failed once they are gone")
  func deadline() throws {
    let job = try BatchScenario(job: "activeDeadlineSeconds: 30, parallelism: 2")
    job.cluster.kubelet = FakeKubelet(node: "n1", finishesDeletions: false)

    try job.cluster.advance(by: .seconds(31))
    #expect(job.conditions == ["FailureTarget/DeadlineExceeded"])
    #expect(job.status.terminating == 2 && job.status.active == 0)
    job.cluster.kubelet = FakeKubelet(node: "n1")
    try job.cluster.settle()

    #expect(job.conditions.last == "Failed/DeadlineExceeded" && job.status.failed == 2)
  }

  @Test("suspension deletes pods without counting them, and restarts the deadline")
  func suspension() throws {
    let job = try BatchScenario(job: "activeDeadlineSeconds: 30, parallelism: 2")

    try job.patchJob("suspend: true")
    #expect(job.pods.isEmpty && job.status.startTime == nil && job.conditions == ["Suspended/JobSuspended"])
    try job.cluster.advance(by: .seconds(100))
    try job.patchJob("suspend: false")

    #expect(job.active.count == 2 && job.status.failed == 0 && job.conditions.isEmpty)
    #expect(job.reasons.contains("Suspended") && job.reasons.contains("Resumed"))
  }

  @Test("a Job with nothing to do completes", arguments: [true, false])
  func empty(isSuspended: Bool) throws {
    let job = try BatchScenario(job: "completions: 0, suspend: \(isSuspended)")
    #expect(job.conditions.last == "Complete/CompletionsReached")
  }

  @Test(
    "a terminating pod is replaced as the policy says",
    arguments: [("Failed", 0), ("TerminatingOrFailed", 1)])
  func replacement(_ policy: String, _ replacements: Int) throws {
    let job = try BatchScenario(job: "podReplacementPolicy: \(policy)")
    job.cluster.kubelet = FakeKubelet(node: "n1", finishesDeletions: false)

    try job.cluster.delete(Pod.self, job.active[0].name)
    try job.cluster.advance(by: .seconds(15))
    #expect(
      job.active.count == replacements && job.status.failed == replacements && job.status.terminating == 1)
    job.cluster.kubelet = FakeKubelet(node: "n1")
    try job.cluster.advance(by: .seconds(15))

    #expect(job.active.count == 1 && job.status.failed == 1 && job.status.terminating == 0)
  }

  @Test("the failure policy ignores an eviction, and fails the Job at an exit code")
  func failurePolicy() throws {
    let job = try BatchScenario(
      job: """
        backoffLimit: 0, podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}, \
        {action: FailJob, onExitCodes: {operator: NotIn, values: [1]}}]}
        """)

    try job.cluster.evict(job.active[0].name)
    try job.cluster.advance(by: .seconds(11))
    #expect(job.status.failed == 0)
    let pod = try #require(job.active.first)
    try job.finish(exitCode: 42)

    #expect(job.conditions.last == "Failed/PodFailurePolicy")
    #expect(
      job.status.conditions.last?.message
        == "Container main for pod \(pod.key) failed with exit code 42 matching FailJob rule at index 1")
  }

  @Test("a Job that another controller manages is left alone")
  func managedBy() throws {
    let job = try BatchScenario(job: "managedBy: example.com/queue")
    #expect(job.cluster.writes.isEmpty && job.pods.isEmpty)
  }

  @Test("a refused pod is reported and retried")
  func refusedPod() throws {
    let job = try BatchScenario(job: "suspend: true")
    job.cluster.intercept = {
      $0.verbName == "create" ? APIStatus(code: 403, reason: "Forbidden", message: "no") : nil
    }

    try job.patchJob("suspend: false")
    #expect(job.cluster.events.contains { $0.reason == "FailedCreate" && $0.message == "Error creating: no" })
    job.cluster.intercept = nil
    try job.cluster.advance(by: .seconds(60))

    #expect(job.active.count == 1)
  }

  @Test("an orphan is adopted and tracked again, and a relabelled pod is released")
  func ownership() throws {
    let job = try BatchScenario(job: "completions: 1")
    let name = job.active[0].name

    try job.cluster.update(Pod.self, name) { $0.metadata.ownerReferences = [] }
    try job.cluster.settle()
    #expect(job.pods.count == 1 && job.pods[0].controller?.name == "work" && job.pods[0].hasTrackingFinalizer)
    try job.cluster.update(Pod.self, name) { $0.metadata.labels = [:] }
    try job.cluster.settle()

    let released = try #require(job.cluster.get(Pod.self, name))
    #expect(released.controller == nil && !released.hasTrackingFinalizer && job.pods.count == 2)
  }

  @Test("pods lose their finalizer when their Job is deleted", arguments: [true, false])
  func abandoned(whileDown: Bool) throws {
    let job = try BatchScenario(job: "parallelism: 2")

    if whileDown { job.manager.kill() }
    try job.cluster.delete(Job.self, "work")
    if whileDown { job.manager.restart() }
    try job.cluster.settle()

    #expect(job.pods.count == 2 && !job.pods.contains { $0.hasTrackingFinalizer })
  }

  @Test(
    "each pod counts once, despite lost messages, restarts and the deletion of finished pods",
    arguments: 1...4 as ClosedRange<UInt64>)
  func exactCounts(seed: UInt64) throws {
    let mode = seed.isMultiple(of: 2) ? "Indexed" : "NonIndexed"
    let job = try BatchScenario(
      job: "completions: 10, parallelism: 4, backoffLimit: 99, completionMode: \(mode)", seed: seed)
    job.manager.network.maxDelay = .milliseconds(300)
    job.manager.network.responseLoss = 0.15
    job.manager.network.requestLoss = 0.1
    var (succeeded, failed) = (0, 0)

    for round in 0..<2000 where job.status.finalCondition == nil {
      if let pod = job.active.first(where: \.isReady) {
        let fails = (succeeded + failed) % 4 == 3
        if fails { failed += 1 } else { succeeded += 1 }
        try job.cluster.finish(pod.name, exitCode: fails ? 1 : 0)
        try job.cluster.delete(Pod.self, pod.name)
      }
      try job.cluster.advance(by: .milliseconds(700))
      if round % 11 == 3 { job.manager.restart() }
    }

    #expect(job.conditions.last == "Complete/CompletionsReached")
    #expect(succeeded == 10 && job.status.succeeded == 10 && job.status.failed == failed)
  }

  @Test("no more than 500 pods are listed at once, and the Job waits for the rest")
  func batches() throws {
    let scenario = try BatchScenario(job: "completions: 600, parallelism: 1")
    try scenario.finish()
    let job = try #require(scenario.cluster.get(Job.self, "work")).with { $0.status = JobStatus() }
    let template = try #require(scenario.pods.first { $0.isTerminal })
    let pods = (0..<600).map { number in
      template.with {
        $0.metadata.uid = "uid-\(number)"
        $0.metadata.finalizers = [JobPod.trackingFinalizer]
      }
    }

    let decision = JobDecision(
      JobProgress(job, pods: pods), backoff: FailureBackoff(), now: scenario.cluster.now)

    #expect(decision.status.uncountedTerminatedPods?.succeeded == decision.released.map(\.uid))
    #expect(
      decision.released.count == 500 && decision.created.isEmpty && decision.status.finalCondition == nil)
  }
}
