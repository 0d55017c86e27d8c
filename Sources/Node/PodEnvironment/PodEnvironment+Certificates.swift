internal import ControllerRuntime
internal import Dispatch
internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import Logging

/// Carries out what `PodCertificate` decides.
extension PodEnvironment {
  /// An RSA key can take a second of CPU time, and tenants decide how many there are. So they are made one at a time.
  /// A volume waits for each of its keys before it asks for the next, so pods take turns.
  private static let rsaKeys = DispatchQueue(label: "rsa-keys")

  /// Runs the work that makes a key of that type, when its turn has come.
  static func inTurn<Key: Sendable>(
    keyType: String, _ work: @escaping @Sendable () throws(PodEnvironmentError) -> Key
  ) async throws(PodEnvironmentError) -> Key {
    try await performFileWork(on: keyType.hasPrefix("RSA") ? rsaKeys : nil, work)
  }

  /// The number of `podCertificate` sources, by their signer and then by their state.
  package func certificateStates() -> [String: [String: Int]] {
    var counts: [String: [String: Int]] = [:]
    let now = Timestamp.now().seconds
    for certificate in pods.values.flatMap(\.certificates.values) {
      counts[certificate.signer, default: [:]][certificate.state(now: now), default: 0] += 1
    }
    return counts
  }

  /// Makes the requests that are missing or due. The answers come through the watch.
  func requestCertificates(for projection: Projection, of pod: Pod) async throws(PodEnvironmentError) {
    let uid = pod.uid
    for (id, wanted) in projection.certificates {
      observeCertificates(uid)
      guard let tracked = pods[uid],
        tracked.certificates[id, default: PodCertificate()].needsRequest(now: Timestamp.now().seconds)
      else { continue }
      pods[uid]?.certificates[id, default: PodCertificate()].request = .sending
      pods[uid]?.certificates[id]?.signer = wanted.signerName
      do throws(PodEnvironmentError) {
        let pending = try await sendRequest(for: wanted, of: pod)
        pods[uid]?.certificates[id]?.request = .pending(pending)
      } catch {
        pods[uid]?.certificates[id]?.request = .idle
        throw error
      }
      // The answer may have overtaken the response.
      observeCertificates(uid)
      queueRefresh(uid)
    }
  }

  private func sendRequest(for wanted: PodCertificateProjection, of pod: Pod)
    async throws(PodEnvironmentError)
    -> PodCertificate.Pending
  {
    let account = try await get(
      ServiceAccount.self, ObjectKey(namespace: pod.namespace, name: pod.spec.serviceAccountName))
    let node = try await get(Node.self, ObjectKey(namespace: "", name: settings.nodeName))
    let key = try await Self.inTurn(keyType: wanted.keyType) { () throws(PodEnvironmentError) in
      try wanted.makeKey()
    }
    let body = wanted.request(for: pod, account: account, node: node, stub: key.stub)
    let created = try await request("cannot create a PodCertificateRequest") {
      [source] () async throws(APIStatus) in
      try await source.create(body)
    }
    return PodCertificate.Pending(
      name: created.name, key: key.pem, creationTime: Timestamp.now().seconds,
      jitter: .random(in: 0..<PodCertificate.maxJitter))
  }

  /// Takes in the answers that the cache has.
  func observeCertificates(_ uid: String) {
    guard let tracked = pods[uid], !tracked.certificates.isEmpty,
      let requests = try? cache.objects(of: tracked.pod.certificateSubscription, "PodCertificateRequests")
    else { return }
    for id in tracked.certificates.keys {
      guard let refusal = pods[uid]?.certificates[id]?.observe(requests, now: Timestamp.now().seconds) else {
        continue
      }
      logger.warning(
        "a signer has refused a pod's certificate",
        metadata: ["pod": "\(tracked.pod.key)", "volume": "\(id.volume)", "error": "\(refusal.message)"])
      record(refusal, about: tracked.pod)
    }
  }

  private func record(_ warning: PodCertificate.Warning, about pod: Pod) {
    var event = RecordedEvent(
      pod, .warning, reason: warning.reason, message: warning.message, source: "kubelet")
    event.host = settings.nodeName
    recorded.continuation.yield(event)
  }

  func startCertificateRenewal(_ uid: String) {
    guard let tracked = pods[uid], tracked.certificateRenewal == nil,
      tracked.projections.values.contains(where: { !$0.certificates.isEmpty })
    else { return }
    pods[uid]?.certificateRenewal = Task { await renewCertificates(uid) }
  }

  /// A volume that an earlier kubelet has filled gets a new certificate at once, and keeps the old one until then.
  private func renewCertificates(_ uid: String) async {
    var failing: Set<String> = []
    while !Task.isCancelled, let tracked = pods[uid] {
      for id in tracked.certificates.keys {
        let warnings = pods[uid]?.certificates[id]?.takeWarnings(now: Timestamp.now().seconds)
        for warning in warnings ?? [] { record(warning, about: tracked.pod) }
      }
      for (name, projection) in tracked.projections {
        do {
          try await requestCertificates(for: projection, of: tracked.pod)
          failing.remove(name)
        } catch {
          guard failing.insert(name).inserted, !Task.isCancelled else { continue }
          logger.warning(
            "cannot renew a pod's certificate; will retry",
            metadata: ["pod": "\(tracked.pod.key)", "volume": "\(name)", "error": "\(error)"])
        }
      }
      try? await Task.sleep(for: Self.clockCheckPeriod)
    }
  }
}
