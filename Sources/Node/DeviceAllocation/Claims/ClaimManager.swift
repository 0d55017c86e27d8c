internal import KubeHelpers
package import KubeObject
package import KubeTypes
internal import Timing

/// Has DRA drivers prepare the ResourceClaims of a node's pods, and unprepare each after its last pod (KEP-4381).
///
/// A pod reads its claims from the API, joins them, and is ready once all of their drivers have prepared them. An input
/// only changes what the manager knows, and `takeOutputs` derives the next calls from that.
///
/// Invariants:
/// - A claim is in the checkpoint before a driver is asked to prepare it, so the next kubelet can undo that.
/// - A pod is ready only once the checkpoint names it and its devices.
/// - Neither holds for a pod that runs although the checkpoint has lost it. That one is saved only once it is ready,
///   because the next kubelet takes the claims of a saved pod with a live sandbox as prepared.
/// - A claim has one call at a time, and is unprepared only when all of its pods have been released.
/// - A claim has at least one pod: the last one leaves only when the claim is unprepared.
package struct ClaimManager: Sendable {
  package enum Input: Sendable {
    /// It comes before any pod is added.
    case restored(ClaimCheckpoint)
    /// The names of all registered drivers.
    case drivers(Set<String>)
    case fetched(podUID: String, Result<JSONValue, APIStatus>)
    case result(DriverCall, DriverCall.Result)
    case saved(error: String?)
    case timer
  }

  package enum Effect: Sendable {
    case fetch(ObjectKey, podUID: String)
    case call(DriverCall)
    case save(ClaimCheckpoint)
  }

  package enum Output: Sendable {
    case effect(Effect)
    case wake(at: Duration)
    /// `isReady` or `holdsClaims` has changed for the pod with this UID.
    case podChanged(String)
    case podWarned(String, DriverCall.Operation, message: String)
  }

  /// One request at a time, with back-off.
  struct Attempts: Sendable {
    private static let backoff = Backoff(initial: .milliseconds(250), maximum: .seconds(16))

    var isInFlight = false
    var retryTime = Duration.zero
    private var failures = 0
    /// Why the last request failed.
    private(set) var problem: String?

    /// Returns whether a request may be made now, and if so counts it as in flight.
    mutating func begin(at now: Duration) -> Bool {
      guard !isInFlight, retryTime <= now else { return false }
      isInFlight = true
      return true
    }

    mutating func finish(problem: String?, at now: Duration, _ outputs: inout [Output]) {
      guard let problem else { return self = Attempts() }
      (isInFlight, self.problem, failures) = (false, problem, failures + 1)
      retryTime = now + Self.backoff.delay(afterFailures: failures)
      outputs.append(.wake(at: retryTime))
    }
  }

  struct Claim: Sendable {
    var record: ClaimRecord
    /// The last operation that each driver has completed. It is not saved, because a reboot undoes a preparation.
    var completed: [String: DriverCall.Operation] = [:]
    var calls = Attempts()
    /// The first revision of the checkpoint that has this record.
    var revision = 0

    func nextDriver(for operation: DriverCall.Operation) -> String? {
      record.devices.keys.filter { completed[$0] != operation }.min()
    }
  }

  struct Consumer: Sendable {
    enum Stage: Sendable {
      /// The records are those of the claims that have been read, in the order of `references`.
      case reading([ClaimRecord])
      case preparing
      case ready
    }

    var pod: Pod
    var references: [ClaimReference]
    var stage = Stage.reading([])
    var reads = Attempts()
    /// Whether the API still shows the pod as active, so that its claims keep their allocations.
    var isReserved = true
    /// It has a live sandbox, but is left out of the checkpoint until its claims are prepared again.
    var isRecovering = false
  }

  var claims: [ObjectKey: Claim] = [:]
  /// The pods that have been added and have not ended, by UID.
  var consumers: [String: Consumer] = [:]
  /// The pods that have been released and that some claim still names.
  var endedPods: Set<String> = []
  var drivers: Set<String> = []
  /// The warnings about each pod that are not repeated before `expiry`.
  var warnings: [String: (messages: Set<String>, expiry: Duration)] = [:]
  var saves = Attempts()
  /// Counts the changes of records.
  var revision = 0
  var savingRevision = 0
  var savedRevision = 0
  var outputs: [Output] = []
  /// Whether `takeOutputs` has nothing to do.
  package internal(set) var isIdle = true

  package init() {}

  package mutating func handle(_ input: Input, at now: Duration) {
    isIdle = false
    switch input {
    case .restored(let checkpoint):
      for record in checkpoint.records where !record.podUIDs.isEmpty {
        claims[record.key] = Claim(record: record)
      }
    case .drivers(let names):
      drivers = names
      for key in claims.keys { claims[key]?.calls.retryTime = .zero }
    case .fetched(let uid, let response):
      let problem = consumers[uid]?.receive(response)
      consumers[uid]?.reads.finish(problem: problem, at: now, &outputs)
    case .result(let call, .failed(let problem)):
      claims[call.claim]?.calls.finish(problem: problem, at: now, &outputs)
    case .result(let call, .done(let devices)):
      claims[call.claim]?.calls = Attempts()
      claims[call.claim]?.completed[call.driver] = call.operation
      if call.operation == .prepare { change(call.claim) { $0.devices[call.driver] = devices } }
    case .saved(let error):
      if error == nil { savedRevision = savingRevision }
      saves.finish(problem: error.map { "cannot write the checkpoint: \($0)" }, at: now, &outputs)
    case .timer: break
    }
  }

  /// Adds an admitted pod that has not ended, or takes a new version of it.
  /// - Parameter isRunning: Whether the pod has a live sandbox, and so the machine has not rebooted since its start.
  package mutating func update(_ pod: Pod, isRunning: Bool, isReserved: Bool) {
    let (uid, references) = (pod.uid, pod.claimsToPrepare)
    if let known = consumers[uid] {
      consumers[uid]?.isReserved = isReserved
      guard case .reading = known.stage, known.references != references else { return }
    }
    var consumer = Consumer(pod: pod, references: references, isReserved: isReserved)
    consumer.reads.isInFlight = consumers[uid]?.reads.isInFlight ?? false
    let isRecorded = references.allSatisfy { reference in
      reference.key.flatMap { claims[$0] }?.record.podUIDs.contains(uid) == true
    }
    // A network driver cannot prepare a claim again while its interface is inside the sandbox.
    if isRunning, isRecorded { consumer.stage = .ready }
    consumer.isRecovering = isRunning && !isRecorded
    endedPods.remove(uid)
    (consumers[uid], isIdle) = (consumer, false)
  }

  /// No container of the pod runs, and none will. Nothing more is prepared for it, but it keeps its claims.
  package mutating func stop(podUID uid: String) {
    if consumers.removeValue(forKey: uid) != nil { isIdle = false }
  }

  /// The pod has ended, and its sandbox is stopped.
  package mutating func release(podUID uid: String) {
    stop(podUID: uid)
    if holdsClaims(podUID: uid), endedPods.insert(uid).inserted { isIdle = false }
  }

  package func isReady(podUID uid: String) -> Bool {
    if case .ready = consumers[uid]?.stage { true } else { false }
  }

  package func holdsClaims(podUID uid: String) -> Bool {
    claims.values.contains { $0.record.podUIDs.contains(uid) }
  }

  package var recordedPodUIDs: Set<String> { Set(claims.values.flatMap(\.record.podUIDs)) }

  /// The claims of one container of a ready pod, each with only the devices of the requests that the container names.
  package func records(ofPod uid: String, container: Container) -> [ClaimRecord] {
    guard let consumer = consumers[uid], case .ready = consumer.stage else { return [] }
    var requests: [ObjectKey: Set<String>] = [:]
    for use in container.resources.claims {
      guard let key = consumer.references.first(where: { $0.entry == use.name })?.key else { continue }
      requests[key, default: []].insert(use.request)
    }
    if let key = consumer.pod.extendedResourceClaim {
      let mappings = consumer.pod.status.extendedResourceClaimStatus?.requestMappings ?? []
      for mapping in mappings where mapping.containerName == container.name {
        requests[key, default: []].insert(mapping.requestName)
      }
    }
    return requests.sorted { $0.key < $1.key }.compactMap { key, names in
      guard var record = claims[key]?.record else { return nil }
      record.devices = record.devices.mapValues { devices in
        devices.filter { names.contains("") || $0.requests.isEmpty || !names.isDisjoint(with: $0.requests) }
      }
      return record
    }
  }

  mutating func change(_ key: ObjectKey, _ body: (inout ClaimRecord) -> Void) {
    guard var claim = claims[key] else { return }
    body(&claim.record)
    guard claim.record != claims[key]?.record else { return }
    revision += 1
    claim.revision = revision
    claims[key] = claim.record.podUIDs.isEmpty ? nil : claim
  }
}

extension ClaimManager.Consumer {
  /// Takes the response to the read of the next claim. Returns why the pod may not use that claim, or nil.
  fileprivate mutating func receive(_ response: Result<JSONValue, APIStatus>) -> String? {
    guard case .reading(let records) = stage, let reference = references.dropFirst(records.count).first,
      let key = reference.key
    else { return nil }
    let claim: ResourceClaim
    do { claim = ResourceClaim(try response.get()) } catch {
      return "fetch ResourceClaim \(key.name): \(error.message)"
    }
    // The pod's status may have named another claim since the request.
    guard claim.key == key else { return nil }
    if let problem = reference.ownershipProblem(of: claim, for: pod) { return problem }
    guard let allocation = claim.status.allocation, claim.isReserved(for: pod.uid) else {
      return "pod \(pod.name) (\(pod.uid)) is not allowed to use ResourceClaim \(key.name) (\(claim.uid)), "
        + "which is not reserved for it"
    }
    var record = ClaimRecord(key: key, uid: claim.uid)
    for result in allocation.devices.results { record.devices[result.driver] = [] }
    stage = .reading(records + [record])
    return nil
  }
}
