internal import FoundationEssentials
internal import PKI
internal import Synchronization

/// Envelope encryption with one plugin (KEP-3299).
///
/// The provider makes a random seed for each key ID that Status reports, and has the plugin encrypt it once.
/// Writes then need no call, and reads need one for each seed that is not in memory.
///
/// Calls run in tasks of their own, so that a request that is cancelled does not fail those that share its call.
final class KMSProvider: Sendable {
  private struct Seed {
    var source: KeySource
    var secret: [UInt8]
    /// When the last Status began that reported its key ID.
    var confirmedAt: Duration

    func isCurrent(at now: Duration) -> Bool { now < confirmedAt + KMSProvider.writeLifetime }
  }

  private struct State {
    var seed: Seed?
    var version: String?
    /// Nil until the first check has ended.
    var lastCheck: (time: Duration, failure: KMSFailure?)?
    var check: Task<Void, Never>?
    var secrets = SecretCache()
    var decryptions: [[UInt8]: Task<SecretCache.Answer, Never>] = [:]
    var isClosed = false
  }

  private enum Lookup {
    case known(SecretCache.Answer)
    case pending(Task<SecretCache.Answer, Never>)
  }

  /// The periods in which kube-apiserver calls Status while its health is probed.
  static let healthyPeriod = Duration.seconds(20)
  static let unhealthyPeriod = Duration.seconds(3)
  /// So long after a rotation in the KMS, every write uses the new key or fails.
  static let writeLifetime = Duration.seconds(180)

  let settings: KMSSettings
  private let plugin: any KMSPlugin
  private let metrics: KMSMetrics
  private let now: @Sendable () -> Duration
  private let state = Mutex(State())

  init(
    _ settings: KMSSettings, plugin: any KMSPlugin, metrics: KMSMetrics,
    now: @escaping @Sendable () -> Duration
  ) {
    self.settings = settings
    self.plugin = plugin
    self.metrics = metrics
    self.now = now
  }

  var cacheSize: Int { state.withLock { $0.secrets.provenCount } }
  var isDecryptingSeed: Bool { state.withLock { !$0.decryptions.isEmpty } }

  /// Returns once no call is left. Later reads and writes have only what is in memory.
  func close() async {
    let (check, decryptions) = state.withLock { state in
      state.isClosed = true
      return (state.check, Array(state.decryptions.values))
    }
    check?.cancel()
    for task in decryptions { task.cancel() }
    await check?.value
    for task in decryptions { _ = await task.value }
    plugin.close()
  }

  private func named(_ problem: String) -> KMSFailure {
    KMSFailure("the KMS provider '\(settings.name)' \(problem)")
  }

  // MARK: Status

  var hasBeenChecked: Bool { state.withLock { $0.lastCheck != nil } }

  /// Why the provider is not healthy, or nil.
  var failure: KMSFailure? {
    guard let check = state.withLock({ $0.lastCheck }) else { return named("has not responded yet") }
    return check.failure.map { named("is not healthy: \($0)") }
  }

  /// Begins a check if one is due. Returns the check that is under way.
  @discardableResult func poll() -> Task<Void, Never>? {
    state.withLock { state in
      let dueAt = state.lastCheck.map {
        $0.time + ($0.failure == nil ? Self.healthyPeriod : Self.unhealthyPeriod)
      }
      if state.check == nil, !state.isClosed, dueAt.map({ $0 <= now() }) ?? true {
        state.check = Task { await self.check() }
      }
      return state.check
    }
  }

  private func check() async {
    var failure: KMSFailure?
    do { try await followStatus() } catch { failure = error }
    state.withLock { state in
      state.lastCheck = (now(), failure)
      state.check = nil
      state.secrets.removeExpired(at: now(), except: Set(state.decryptions.keys))
    }
  }

  /// As upstream, this follows a valid key ID even if the plugin calls itself unhealthy.
  private func followStatus() async throws(KMSFailure) {
    let start = now()
    let status = try await plugin.status()
    guard (1...KeySource.maxKeyIDBytes).contains(status.keyID.utf8.count) else {
      metrics.recordInvalidKeyID(status.keyID, from: settings.name)
      let health = status.healthz == "ok" ? "" : " and the health \(KMSFailure.quoted(status.healthz))"
      throw KMSFailure("Status reports a key ID of \(status.keyID.utf8.count) bytes" + health)
    }
    metrics.record(.status, ofKeyID: status.keyID, by: settings.name)
    var seed: Seed
    if let current = state.withLock({ $0.seed }), current.source.keyID == status.keyID {
      seed = current
    } else {
      seed = try await makeSeed(keyID: status.keyID)
    }
    seed.confirmedAt = start
    let isKnownVersion = ["v2", "v2beta1"].contains(status.version)
    let firstVersion = state.withLock { state in
      state.seed = seed
      // After a rotation, the seed is still needed for reads.
      state.secrets.record(.success(seed.secret), for: seed.source.digest, at: now())
      state.secrets.markProven(seed.secret, for: seed.source.digest)
      if isKnownVersion, state.version == nil { state.version = status.version }
      return state.version
    }
    guard status.healthz == "ok" else {
      throw KMSFailure("Status reports the health \(KMSFailure.quoted(status.healthz))")
    }
    guard status.version == firstVersion else {
      throw KMSFailure(
        "Status reports the version \(KMSFailure.quoted(status.version)), not \(firstVersion ?? "v2")")
    }
  }

  private func makeSeed(keyID: String) async throws(KMSFailure) -> Seed {
    let secret = SecureRandom.bytes(KeySource.seedBytes)
    var request = KMSEncryptRequest()
    request.plaintext = Data(secret)
    request.uid = SecureRandom.uuid()
    let response = try await plugin.encrypt(request)
    guard response.keyID == keyID else { throw KMSFailure("Encrypt and Status report different key IDs") }
    do {
      let source = try KeySource(
        .seed, keyID: keyID, ciphertext: response.ciphertext, annotations: response.annotations)
      return Seed(source: source, secret: secret, confirmedAt: now())
    } catch {
      throw KMSFailure("the response to Encrypt is invalid: \(error)")
    }
  }

  // MARK: Values

  func encrypt(_ value: [UInt8], key: [UInt8]) async throws(KMSFailure) -> [UInt8] {
    if !hasBeenChecked { await poll()?.value }
    let (seed, failure) = state.withLock { ($0.seed, $0.lastCheck?.failure) }
    guard let seed, seed.isCurrent(at: now()) else {
      throw named("has no current key: \(failure?.description ?? "Status has not responded in time")")
    }
    guard let stored = seed.source.encrypt(value, key: key, seed: seed.secret) else {
      throw named("cannot run its cipher")
    }
    metrics.record(.write, ofKeyID: seed.source.keyID, by: settings.name)
    return settings.prefix + stored
  }

  /// Throws if the plugin fails, which says nothing about the value. `value` has the provider's prefix.
  func decrypt(_ value: [UInt8], key: [UInt8]) async throws(KMSFailure) -> ProviderList.Decryption {
    let source: KeySource
    let data: [UInt8]
    do { (source, data) = try KeySource.parse(value[settings.prefix.count...]) } catch {
      return .failure(named("finds the value corrupt: \(error)").description)
    }
    let secret =
      switch lookUp(source) {
      case .known(let answer): try answer.get()
      case .pending(let task): try await task.value.get()
      }
    guard let plain = source.decrypt(data, key: key, secret: secret) else {
      return .failure(
        named("does not decrypt it: the plugin's key is wrong, or the value is corrupt").description)
    }
    // Without a current seed every value is stale. An update that changes nothing then fails, where a success
    // would tell the operator that the object has moved to the new key.
    let currentKeyID = state.withLock { state in
      state.secrets.markProven(secret, for: source.digest)
      return state.seed.flatMap { $0.isCurrent(at: now()) ? $0.source.keyID : nil }
    }
    metrics.record(.read, ofKeyID: source.keyID, by: settings.name)
    return .value(plain, isStale: source.form != .seed || source.keyID != currentKeyID)
  }

  private func lookUp(_ source: KeySource) -> Lookup {
    let digest = source.digest
    return state.withLock { state in
      if let seed = state.seed, seed.source.digest == digest { return .known(.success(seed.secret)) }
      if let answer = state.secrets.answer(for: digest, at: now()) { return .known(answer) }
      if let task = state.decryptions[digest] {
        // Only one request waits for a retry, so that a plugin that hangs does not fill the server with them.
        return state.secrets.lastFailure(for: digest).map { .known(.failure($0)) } ?? .pending(task)
      }
      guard !state.isClosed else { return .known(.failure(named("is no longer in use"))) }
      let task = Task {
        let answer = await self.requestSecret(source)
        self.state.withLock { state in
          state.secrets.record(answer, for: digest, at: self.now())
          state.decryptions[digest] = nil
        }
        return answer
      }
      state.decryptions[digest] = task
      return .pending(task)
    }
  }

  private func requestSecret(_ source: KeySource) async -> SecretCache.Answer {
    var request = KMSDecryptRequest()
    request.ciphertext = source.ciphertext
    request.uid = SecureRandom.uuid()
    request.keyID = source.keyID
    request.annotations = source.annotations
    do {
      let secret = Array(try await plugin.decrypt(request).plaintext)
      return source.accepts(secret: secret)
        ? .success(secret)
        : .failure(named("cannot decrypt its seed: Decrypt returned \(secret.count) bytes"))
    } catch {
      return .failure(named("cannot decrypt its seed: \(error)"))
    }
  }
}
