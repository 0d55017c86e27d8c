internal import InMemoryCluster
internal import KubeObject
internal import KubeTypes

/// Each workload has the pods that it asks for, in their newest version, and a status that says so.
extension Goals {
  mutating func checkWorkloads() {
    let sets = cluster.list(ReplicaSet.self)
    for set in sets { check(set) }
    for deployment in cluster.list(Deployment.self) { check(deployment, among: sets) }
    for set in cluster.list(StatefulSet.self) { check(set) }
    for set in cluster.list(DaemonSet.self) { check(set) }
    let jobs = cluster.list(Job.self)
    for job in jobs { check(job) }
    for cronJob in cluster.list(CronJob.self) { check(cronJob, among: jobs) }
    for budget in cluster.list(PodDisruptionBudget.self) { check(budget) }
  }

  private func activePods(of owner: some ResourceView) -> [PodFacts] {
    let uid = owner.uid
    return pods.filter { $0.owner == uid && $0.isActive }
  }

  private mutating func require(_ object: some ResourceView, has actual: Int, _ what: String, of wanted: Int)
  {
    require(actual == wanted, of: object, "has \(actual) \(what) instead of \(wanted)")
  }

  private mutating func requireImage(
    of template: PodTemplateSpec, in pods: [PodFacts], of owner: some ResourceView
  ) {
    let outdated = pods.filter { Pod($0.json).spec.containers[0].image != template.spec.containers[0].image }
    require(outdated.isEmpty, of: owner, "has the outdated pods \(outdated.map(\.name))")
  }

  private mutating func check(_ set: ReplicaSet) {
    let own = activePods(of: set)
    require(set, has: own.count, "pods", of: set.spec.replicas ?? 1)
    require(set, has: set.status.replicas, "replicas in its status", of: own.count)
    require(set, has: set.status.availableReplicas, "available replicas", of: own.count(where: \.isHealthy))
    require(set, has: set.status.observedGeneration, "as observed generation", of: set.metadata.generation)
  }

  private mutating func check(_ deployment: Deployment, among sets: [ReplicaSet]) {
    let own = sets.filter { $0.controller?.uid == deployment.uid }.flatMap { activePods(of: $0) }
    let status = deployment.status
    require(deployment, has: own.count, "pods", of: deployment.spec.replicas ?? 1)
    requireImage(of: deployment.spec.template, in: own, of: deployment)
    require(deployment, has: status.updatedReplicas, "updated replicas", of: own.count)
    require(
      deployment, has: status.availableReplicas, "available replicas", of: own.count(where: \.isHealthy))
    require(
      deployment, has: status.observedGeneration, "as observed generation", of: deployment.metadata.generation
    )
  }

  private mutating func check(_ set: StatefulSet) {
    let own = activePods(of: set)
    let names = (0..<(set.spec.replicas ?? 1)).map { "\(set.name)-\($0)" }
    require(
      own.map(\.name).sorted() == names.sorted(), of: set, "has the pods \(own.map(\.name)), not \(names)")
    requireImage(of: set.spec.template, in: own, of: set)
    require(set, has: set.status.readyReplicas, "ready replicas", of: names.count)
    require(set.status.currentRevision == set.status.updateRevision, of: set, "has not finished its update")
  }

  private mutating func check(_ set: DaemonSet) {
    let own = activePods(of: set)
    let wanted = nodes.filter { $0.labels[DaemonSetWorkload.exclusionLabel] == nil }.map(\.name).sorted()
    require(own.map(\.node).sorted() == wanted, of: set, "runs on \(own.map(\.node).sorted()), not \(wanted)")
    requireImage(of: set.spec.template, in: own, of: set)
    require(set, has: set.status.numberAvailable, "available pods", of: wanted.count)
    require(set, has: set.status.desiredNumberScheduled, "desired pods", of: wanted.count)
  }

  private mutating func check(_ job: Job) {
    let ends = job.status.conditions.filter { $0.status == .true }.map(\.type)
    require(ends.contains("Complete") != ends.contains("Failed"), of: job, "has not finished: \(ends)")
    require(job, has: activePods(of: job).count, "active pods", of: 0)
    require(job.spec.ttlSecondsAfterFinished == nil, of: job, "has outlived its TTL")
    let isShort = ends.contains("Complete") && job.status.succeeded < job.spec.completions ?? 1
    require(!isShort, of: job, "is complete after \(job.status.succeeded) pods", invariant: .jobCount)
  }

  private mutating func check(_ cronJob: CronJob, among jobs: [Job]) {
    let own = jobs.filter { $0.controller?.uid == cronJob.uid }
    let limit = (cronJob.spec.successfulJobsHistoryLimit ?? 3) + (cronJob.spec.failedJobsHistoryLimit ?? 1)
    require(cronJob.spec.suspend == true, of: cronJob, "is not suspended yet")
    require(cronJob.status.lastScheduleTime != nil, of: cronJob, "has never run")
    require(cronJob, has: cronJob.status.active.count, "active Jobs", of: 0)
    require(own.count <= limit, of: cronJob, "keeps \(own.count) finished Jobs")
  }

  private mutating func check(_ budget: PodDisruptionBudget) {
    let healthy = pods.count { $0.app == budget.spec.selector?.matchLabels["app"] && $0.isHealthy }
    let status = budget.status
    require(budget, has: status.currentHealthy, "healthy pods in its status", of: healthy)
    require(
      budget, has: status.disruptionsAllowed, "allowed disruptions",
      of: max(0, healthy - status.desiredHealthy))
    require(budget, has: status.disruptedPods.count, "disrupted pods", of: 0)
  }
}
