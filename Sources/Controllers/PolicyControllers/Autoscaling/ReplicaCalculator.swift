internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// Turns measurements into the number of replicas that would meet a target. Amounts are in thousandths.
struct ReplicaCalculator {
  /// The samples that count, and the pods that lack one.
  private struct Samples {
    var values: [String: Int64]
    var readyCount = 0
    var unready: [String] = []
    var missing: [String] = []
  }

  private let pods: [Pod]
  private let current: Int
  /// The replicas that exist, which differ from `current` during a change.
  private let existing: Int
  /// The ratios of usage to target that cause no change (KEP-4951).
  private let tolerated: ClosedRange<Double>
  private let settings: PolicyControllerSet.Settings
  private let now: Timestamp

  init(
    pods: [Pod], scale: Scale, behavior: HorizontalPodAutoscalerBehavior?,
    settings: PolicyControllerSet.Settings,
    now: Timestamp
  ) {
    func tolerance(_ rules: HPAScalingRules?) -> Double {
      max(0, rules?.tolerance.map { Double($0.milliValue) / 1000 } ?? settings.autoscalerTolerance)
    }
    self.pods = pods
    current = scale.spec.replicas
    existing = max(0, scale.status.replicas)
    tolerated = (1 - tolerance(behavior?.scaleDown))...(1 + tolerance(behavior?.scaleUp))
    self.settings = settings
    self.now = now
  }

  /// For a target that is a percentage of the pods' requests.
  func replicas(
    _ measured: [String: PodSample], of resource: String, container: String?, utilization target: Int
  ) throws(PolicyError) -> (replicas: Int, utilization: Int, average: Int64) {
    var samples = try classify(measured, isCPU: resource == "cpu")
    var requests: [String: Int64] = [:]
    for pod in pods { requests[pod.name] = try Self.request(of: pod, for: resource, container: container) }
    samples.values = samples.values.filter { requests[$0.key] != nil }
    func utilization(_ values: [String: Int64]) -> Int? {
      let requested = values.keys.compactMap { requests[$0] }.exactSum
      return requested > 0 ? Int(Int32(clamping: values.values.exactSum * 100 / requested)) : nil
    }
    guard let measuredUtilization = utilization(samples.values) else {
      throw PolicyError("no metrics returned matched known pods")
    }
    let replicas = replicas(
      samples, ratio: { Double(utilization($0) ?? target) / Double(target) },
      busyValue: { Int64(clamping: Int128(requests[$0] ?? 0) * Int128(max(100, target)) / 100) })
    return (replicas, measuredUtilization, Self.average(samples.values))
  }

  /// For a target that is an amount for each pod.
  func replicas(
    _ measured: [String: PodSample], isCPU: Bool, average target: Int64
  ) throws(PolicyError) -> (replicas: Int, average: Int64) {
    let samples = try classify(measured, isCPU: isCPU)
    let replicas = replicas(
      samples, ratio: { Double(Self.average($0)) / Double(target) }, busyValue: { _ in target })
    return (replicas, Self.average(samples.values))
  }

  /// For one value that falls as ready pods are added.
  func replicas(_ value: Int64, target: Int64) throws(PolicyError) -> Int {
    let ratio = Double(value) / Double(target)
    guard !tolerated.contains(ratio) else { return current }
    guard !pods.isEmpty else { throw PolicyError("unable to calculate ready pods: \(Self.noPods)") }
    return Self.roundedUp(ratio * Double(pods.count { $0.status.phase == .running && $0.isReady }))
  }

  /// For one value that the replicas share.
  func replicas(sharing value: Int64, average target: Int64) -> (replicas: Int, average: Int64) {
    let needed = Double(value) / Double(target)
    let (share, rest) = value.quotientAndRemainder(dividingBy: Int64(max(1, existing)))
    return (
      tolerated.contains(needed / Double(existing)) ? existing : Self.roundedUp(needed),
      rest > 0 ? share + 1 : share
    )
  }

  /// Pods without a usable sample dampen the change: they count as idle when scaling up, and those whose sample is
  /// missing count as busy when scaling down.
  private func replicas(
    _ samples: Samples, ratio: ([String: Int64]) -> Double, busyValue: (String) -> Int64
  ) -> Int {
    let measured = ratio(samples.values)
    let unready = measured > 1 ? samples.unready : []
    if unready.isEmpty, samples.missing.isEmpty {
      return tolerated.contains(measured) ? current : Self.roundedUp(measured * Double(samples.readyCount))
    }
    var values = samples.values
    if measured != 1 {
      for name in samples.missing + unready { values[name] = measured < 1 ? busyValue(name) : 0 }
    }
    let damped = ratio(values)
    guard !tolerated.contains(damped), (measured < 1) == (damped < 1) else { return current }
    let replicas = Self.roundedUp(damped * Double(values.count))
    return damped < 1 ? min(replicas, current) : max(replicas, current)
  }

  private func classify(_ measured: [String: PodSample], isCPU: Bool) throws(PolicyError) -> Samples {
    guard !pods.isEmpty else { throw Self.noPods }
    var samples = Samples(values: measured.mapValues(\.value))
    for pod in pods {
      let (name, phase) = (pod.name, pod.status.phase)
      if pod.isDeleting || phase == .failed {
        samples.values[name] = nil
      } else if phase != .pending, measured[name] == nil {
        samples.missing.append(name)
      } else if phase != .pending, let sample = measured[name], !isCPU || !isStarting(pod, during: sample) {
        samples.readyCount += 1
      } else {
        samples.unready.append(name)
        samples.values[name] = nil
      }
    }
    guard !samples.values.isEmpty else {
      throw PolicyError("did not receive metrics for targeted pods (pods might be unready)")
    }
    return samples
  }

  /// Whether the sample may include the CPU that the pod used to start.
  private func isStarting(_ pod: Pod, during sample: PodSample) -> Bool {
    guard let ready = pod.status.condition(PodConditionType.ready), let start = pod.status.startTime else {
      return true
    }
    let transition = ready.lastTransitionTime ?? start
    if now.elapsed(since: start) < settings.cpuInitializationPeriod {
      return ready.status == .false || sample.start < transition
    }
    return ready.status == .false && transition.elapsed(since: start) < settings.initialReadinessDelay
  }

  private static let noPods = PolicyError("no pods returned by selector while calculating replica count")

  private static func request(of pod: Pod, for resource: String, container name: String?) throws(PolicyError)
    -> Int64
  {
    if name == nil, pod.hasPodLevelRequests {
      guard let request = pod.requests()[resource] else {
        throw PolicyError("missing pod-level request for \(resource) in Pod \(pod.name)")
      }
      return request.milliValue
    }
    let running = pod.spec.containers + pod.spec.initContainers.filter { $0.restartPolicy == "Always" }
    var requests: [Int64] = []
    for container in running where name == nil || container.name == name {
      guard let request = container.resources.requests[resource] else {
        throw PolicyError("missing request for \(resource) in container \(container.name) of Pod \(pod.name)")
      }
      requests.append(request.milliValue)
    }
    if let name, requests.isEmpty { throw PolicyError("container \(name) not found in Pod \(pod.name)") }
    return requests.clampedSum
  }

  private static func average(_ values: [String: Int64]) -> Int64 {
    Int64(values.values.exactSum / Int128(max(1, values.count)))
  }

  /// Returns a valid number of replicas for any value, also for an infinite one.
  static func roundedUp(_ value: Double) -> Int {
    value > 0 ? Int(min(value, Double(Int32.max)).rounded(.up)) : 0
  }
}
