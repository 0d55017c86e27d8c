internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// Scales the target of each HorizontalPodAutoscaler by its metrics.
///
/// A round reads the target's scale and then the metrics, writes the scale, and ends with the status.
struct AutoscalerController: Reconciler {
  struct Target {
    let resource: GroupVersionResource
    let scale: Scale
    /// A custom resource can hold any number here.
    var replicas: Int { Int(Int32(clamping: scale.spec.replicas)) }
  }

  enum Step {
    case discover
    case readScale(AutoscalerRound, GroupVersionResource)
    /// There is a request or an error for each metric, and a response for each request.
    case readMetrics(AutoscalerRound, Target, LabelSelector, [Result<APIRequest, PolicyError>])
    case writeScale(AutoscalerRound, from: Int, to: Int, reason: String)
  }

  /// What is remembered of an autoscaler between its rounds.
  private struct Memory {
    let uid: String
    var history: ScalingHistory?
    var selector: LabelSelector?
    /// A warning that lasts is recorded once, so that a cluster without a metrics API is at rest.
    var warnings: [AutoscalerRound.Warning] = []
  }

  let name = "horizontal-pod-autoscaler-controller"
  let serviceAccount = "horizontal-pod-autoscaler"
  let eventSource = "horizontal-pod-autoscaler"
  let queueName = "horizontalpodautoscaler"
  /// Each metric costs a request and a pass over the pods in every round.
  private static let maximumMetrics = 100

  private let settings: PolicyControllerSet.Settings
  private var served = ServedResources()
  private var memories: [ObjectKey: Memory] = [:]

  init(settings: PolicyControllerSet.Settings) { self.settings = settings }

  func register(_ watches: inout Watches) {
    watches.read(Pod.self)
    watches.watch(HorizontalPodAutoscaler.self) { old, new, _ in
      guard let key = (new ?? old)?.key, old?.spec != new?.spec else { return [] }
      return [key]
    }
  }

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    guard let autoscaler = context.cache.get(HorizontalPodAutoscaler.self, key) else {
      memories[key] = nil
      return plan
    }
    if memories[key]?.uid != autoscaler.uid { memories[key] = Memory(uid: autoscaler.uid) }
    let round = AutoscalerRound(autoscaler, now: context.now)
    let target = autoscaler.spec.scaleTargetRef
    let kind = GroupVersionKind(referencedBy: target.apiVersion, kind: target.kind)
    if served.isStale(at: context.uptime),
      !ServedResources.isWorkload(kind) || round.metrics.contains(where: \.needsDiscovery)
    {
      plan.send(.discovery)
      plan.resume(at: .discover)
      return plan
    }
    let resource: GroupVersionResource
    do { resource = try served.resource(of: kind) } catch {
      return finish(round, withoutScale: error.description)
    }
    plan.send(.get(resource, ObjectKey(namespace: key.namespace, name: target.name), subresource: "scale"))
    plan.resume(at: .readScale(round, resource))
    return plan
  }

  mutating func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Step> {
    switch step {
    case .discover:
      served.update(with: responses.first, at: context.uptime)
      return reconcile(key, in: context)
    case .readScale(let round, let resource):
      switch responses[0] {
      case .failure(let status): return finish(round, withoutScale: status.message)
      case .success(let body):
        return checkBounds(round, Target(resource: resource, scale: Scale(body)), in: context)
      }
    case .readMetrics(var round, let target, let selector, let requests):
      let results = proposals(round, target, selector, requests, responses, in: context)
      guard let best = round.choose(among: results, current: target.replicas) else { return finish(round) }
      return follow(best, round, target, at: context.uptime)
    case .writeScale(let round, let old, let new, let reason):
      return finish(round, scaling: old, to: new, because: reason, failure: responses[0].failure, in: context)
    }
  }

  /// The minimum and the maximum hold even without metrics.
  private mutating func checkBounds(
    _ round: AutoscalerRound, _ target: Target, in context: ReconcileContext
  ) -> ReconcilePlan<Step> {
    var round = round
    let (key, spec) = (round.autoscaler.key, round.autoscaler.spec)
    round.set(
      .ableToScale, true, "SucceededGetScale", "the HPA controller was able to get the target's current scale"
    )
    round.status.currentReplicas = target.replicas
    round.status.currentMetrics = []
    if memories[key]?.history == nil {
      memories[key]?.history = ScalingHistory(replicas: target.replicas, at: context.uptime)
    }
    if target.replicas == 0 {
      round.set(
        .scalingActive, false, "ScalingDisabled",
        "scaling is disabled since the replica count of the target is zero")
      round.status.desiredReplicas = 0
      return finish(round)
    }
    if target.replicas > spec.maxReplicas {
      return scale(target, to: spec.maxReplicas, "Current number of replicas above Spec.MaxReplicas", round)
    }
    if target.replicas < spec.minReplicas ?? 1 {
      return scale(
        target, to: spec.minReplicas ?? 1, "Current number of replicas below Spec.MinReplicas", round)
    }
    guard round.metrics.count <= Self.maximumMetrics else {
      let message =
        "the HPA has \(round.metrics.count) metrics, and at most \(Self.maximumMetrics) are supported"
      round.set(.scalingActive, false, "TooManyMetrics", message)
      round.warn("TooManyMetrics", message)
      return finish(round)
    }
    guard let selector = selector(of: target, &round, in: context.cache) else { return finish(round) }
    let requests = round.metrics.map { metric in
      Result { () throws(PolicyError) in
        try metric.request(in: key.namespace, selector: selector, served: served)
      }
    }
    let step = Step.readMetrics(round, target, selector, requests)
    var plan = ReconcilePlan<Step>()
    plan.send(all: requests.compactMap { try? $0.get() }, despiteFailures: true)
    guard !plan.requests.isEmpty else { return resume(key, at: step, responses: [], in: context) }
    plan.resume(at: step)
    return plan
  }

  /// Returns the selector of the target's pods, unless it is unusable or another autoscaler has one of the pods.
  private mutating func selector(of target: Target, _ round: inout AutoscalerRound, in cache: Cache)
    -> LabelSelector?
  {
    let (key, text) = (round.autoscaler.key, target.scale.status.selector)
    func refuse(_ reason: String, _ message: String, event: (reason: String, message: String)? = nil) {
      round.set(.scalingActive, false, reason, message)
      round.warn(event?.reason ?? reason, event?.message ?? message)
      round.warn("FailedComputeMetricsReplicas", event?.message ?? message)
    }
    guard !text.isEmpty else {
      refuse(
        "InvalidSelector", "the HPA target's scale is missing a selector",
        event: ("SelectorRequired", "selector is required"))
      return nil
    }
    let selector: LabelSelector
    do { selector = try LabelSelector.parse(text) } catch {
      refuse(
        "InvalidSelector", "couldn't convert selector into a corresponding internal selector object: \(error)"
      )
      return nil
    }
    memories[key]?.selector = selector
    let labels = cache.list(Pod.self, in: key.namespace, matching: selector).map(\.labels)
    let rivals = cache.keys(HorizontalPodAutoscaler.self, in: key.namespace).filter { other in
      memories[other]?.selector.map { selector in labels.contains { selector.matches($0) } } ?? false
    }
    guard rivals.count > 1 else { return selector }
    let names = rivals.prefix(10).map(\.description).joined(separator: " ")
    refuse(
      "AmbiguousSelector", "pods by selector \(shortened(text)) are controlled by multiple HPAs: [\(names)]")
    return nil
  }

  private func proposals(
    _ round: AutoscalerRound, _ target: Target, _ selector: LabelSelector,
    _ requests: [Result<APIRequest, PolicyError>], _ responses: [APIResponse], in context: ReconcileContext
  ) -> [Result<AutoscalerMetric.Proposal, PolicyError>] {
    let namespace = round.autoscaler.namespace
    let calculator = ReplicaCalculator(
      pods: context.cache.list(Pod.self, in: namespace, matching: selector), scale: target.scale,
      behavior: round.autoscaler.spec.behavior, settings: settings, now: context.now)
    var responses = responses[...]
    return zip(round.metrics, requests).map { metric, request in
      let items = Result { () throws(PolicyError) in
        let request = try request.get()
        return try metric.api.items(of: responses.removeFirst(), to: request)
      }
      return Result { () throws(PolicyError) in try metric.proposal(from: items, in: namespace, calculator) }
    }
  }

  private mutating func follow(
    _ proposal: AutoscalerMetric.Proposal, _ round: AutoscalerRound, _ target: Target, at uptime: Duration
  ) -> ReconcilePlan<Step> {
    var round = round
    let (key, spec, current) = (round.autoscaler.key, round.autoscaler.spec, target.replicas)
    var history = memories[key]?.history ?? ScalingHistory(replicas: current, at: uptime)
    let stable = history.stabilize(
      proposal.replicas, current: current, behavior: spec.behavior,
      defaultWindow: settings.downscaleStabilization,
      at: uptime)
    let limited = history.limit(stable.replicas, current: current, spec: spec, at: uptime)
    memories[key]?.history = history
    round.set(.ableToScale, true, stable.reason, stable.message)
    round.set(.scalingLimited, limited.replicas != stable.replicas, limited.reason, limited.message)
    guard limited.replicas != current else {
      round.status.desiredReplicas = current
      return finish(round)
    }
    let reason =
      limited.replicas > current ? "\(proposal.description) above target" : "All metrics below target"
    return scale(target, to: limited.replicas, reason, round)
  }

  private func scale(_ target: Target, to replicas: Int, _ reason: String, _ round: AutoscalerRound)
    -> ReconcilePlan<Step>
  {
    var plan = ReconcilePlan<Step>()
    let body = target.scale.with { $0.spec.replicas = replicas }.json
    plan.send(
      APIRequest(
        resource: target.resource, namespace: round.autoscaler.namespace,
        name: round.autoscaler.spec.scaleTargetRef.name, subresource: "scale", verb: .update(body)))
    plan.resume(at: .writeScale(round, from: target.replicas, to: replicas, reason: reason))
    return plan
  }

  private mutating func finish(
    _ round: AutoscalerRound, scaling old: Int, to new: Int, because reason: String, failure: APIStatus?,
    in context: ReconcileContext
  ) -> ReconcilePlan<Step> {
    var round = round
    // A change whose response was lost must count against the policies too.
    if failure?.isUnknownOutcome ?? true {
      memories[round.autoscaler.key]?.history?.recordChange(by: new - old, at: context.uptime)
    }
    if let failure {
      guard !failure.isConflict else {
        var plan = ReconcilePlan<Step>()
        plan.retry(because: "the target changed while its metrics were read")
        return plan
      }
      round.warn("FailedRescale", "New size: \(new); reason: \(reason); error: \(failure.message)")
      round.set(
        .ableToScale, false, "FailedUpdateScale",
        "the HPA controller was unable to update the target scale: \(failure.message)")
      return finish(round)
    }
    round.set(
      .ableToScale, true, "SucceededRescale",
      "the HPA controller was able to update the target scale to \(new)")
    round.status.desiredReplicas = new
    round.status.lastScaleTime = context.now
    var plan = finish(round)
    plan.event(
      round.autoscaler, .normal, reason: "SuccessfulRescale", message: "New size: \(new); reason: \(reason)")
    return plan
  }

  private mutating func finish(_ round: AutoscalerRound, withoutScale cause: String) -> ReconcilePlan<Step> {
    var round = round
    round.warn("FailedGetScale", cause)
    round.set(
      .ableToScale, false, "FailedGetScale",
      "the HPA controller was unable to get the target's current scale: \(cause)")
    return finish(round)
  }

  private mutating func finish(_ round: AutoscalerRound) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    let autoscaler = round.autoscaler
    for warning in round.warnings where memories[autoscaler.key]?.warnings.contains(warning) != true {
      plan.event(autoscaler, .warning, reason: warning.reason, message: warning.message)
    }
    memories[autoscaler.key]?.warnings = round.warnings
    if round.status != autoscaler.status {
      plan.send(
        .updateStatus(autoscaler.with { $0.status = round.status }),
        onFailure: FailureEvent(autoscaler, reason: "FailedUpdateStatus"))
    }
    plan.requeue(after: settings.autoscalerSyncPeriod)
    return plan
  }
}
