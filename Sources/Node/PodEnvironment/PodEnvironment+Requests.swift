internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import Logging
internal import Timing

extension PodEnvironment {
  func get<Object: ResourceView>(_ type: Object.Type, _ key: ObjectKey) async throws(PodEnvironmentError)
    -> Object
  {
    try await request("cannot read \(Object.groupVersionKind.kind) \(key)") {
      [source] () async throws(APIStatus) in
      try await source.get(type, key)
    }
  }

  /// The kubelet may hear of a pod before the node authorizer does, or before the server that it asks. So a refusal is
  /// retried within milliseconds.
  func request<Value: Sendable>(
    _ context: String, _ send: @Sendable () async throws(APIStatus) -> Value
  )
    async throws(PodEnvironmentError) -> Value
  {
    let deadline = Clocks.uptime + timeout
    let backoff = Backoff(initial: .milliseconds(5), maximum: timeout)
    var pause = backoff.initial
    while true {
      do { return try await send() } catch {
        guard error.code == 403 || error.isNotFound, Clocks.uptime + pause < deadline, !Task.isCancelled
        else {
          throw PodEnvironmentError("\(context): \(error.message)")
        }
      }
      try? await Task.sleep(for: pause)
      pause = backoff.delay(after: pause)
    }
  }

  // MARK: Service account tokens

  /// No timer fires when the wall clock jumps, so it is read this often.
  static let clockCheckPeriod = Duration.seconds(20)

  private func timeUntilRenewal(of key: TokenKey, _ uid: String) -> Duration {
    pods[uid]?.tokens[key]?.timeUntilRenewal(now: .now(), uptime: Clocks.uptime) ?? .zero
  }

  /// Requests the tokens that are missing or due.
  func issueTokens(_ keys: [TokenKey], _ pod: Pod) async throws(PodEnvironmentError) {
    let name = pod.spec.serviceAccountName
    let account = ObjectKey(namespace: pod.namespace, name: name.isEmpty ? "default" : name)
    for key in keys where timeUntilRenewal(of: key, pod.uid) == .zero {
      let response = try await request("failed to fetch token") { [source] () async throws(APIStatus) in
        try await source.createToken(key.request(for: pod), for: account)
      }
      pods[pod.uid]?.tokens[key] = IssuedToken(response.status, for: key, now: .now(), uptime: Clocks.uptime)
      queueRefresh(pod.uid)
    }
  }

  func restartTokenRenewal(_ uid: String) {
    guard let tracked = pods[uid] else { return }
    tracked.tokenRenewal?.cancel()
    let keys = tracked.projections.sorted { $0.key < $1.key }.flatMap(\.value.tokenKeys)
    pods[uid]?.tokenRenewal = keys.isEmpty ? nil : Task { await renewTokens(keys, uid) }
  }

  /// The old token stays in its volume until there is a new one.
  private func renewTokens(_ keys: [TokenKey], _ uid: String) async {
    var failures = 0
    while !Task.isCancelled, let pod = pods[uid]?.pod {
      var pause: Duration
      do {
        try await issueTokens(keys, pod)
        failures = 0
        pause = keys.reduce(Self.clockCheckPeriod) { min($0, timeUntilRenewal(of: $1, uid)) }
      } catch {
        if failures == 0, !Task.isCancelled {
          logger.warning(
            "cannot renew a token; will retry", metadata: ["pod": "\(pod.key)", "error": "\(error)"])
        }
        failures += 1
        let backoff = Backoff(initial: timeout, maximum: timeout * 8)
        pause = backoff.delay(afterFailures: failures) * Double.random(in: 0.5...1)
      }
      try? await Task.sleep(for: pause)
    }
  }
}
