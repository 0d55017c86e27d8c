internal import KubeObject
package import KubeTypes
package import Logging
internal import PodEnvironment
internal import Subprocess
internal import SystemPackage
internal import Timing

/// A login that a provider has given.
package struct ProvidedCredential: Equatable, Sendable {
  package var username: String
  package var password: String
  /// The service account for which it was given. Nil if every pod of the node would get it.
  package var accountUID: String?
}

/// Runs the node's image credential providers, and caches their responses.
package actor ProvidedCredentials {
  /// What a provider is told of a pod's service account.
  private struct Account {
    var uid: String
    var token: String
    var annotations: JSONValue
  }

  /// All that a run is told. Pods with equal requests share one, as upstream's do.
  private struct RunKey: Hashable {
    var provider: String
    var repository: String
    var account: [String] = []
  }

  private struct Run {
    var task: Task<Void, Never>
    var number: Int
    /// Never empty.
    var waiters: [Int: AsyncThrowingStream<ProviderResponse, any Error>.Continuation] = [:]
  }

  private static let maxOutputBytes = 256 << 10

  private let settings: CredentialProviderSettings
  private let accounts: any ServiceAccountSource
  private let logger: Logger
  private let start = ContinuousClock.now
  /// By the provider's name.
  private var caches: [String: ResponseCache] = [:]
  private var runs: [RunKey: Run] = [:]
  private var lastWaiter = 0

  package init(_ settings: CredentialProviderSettings, accounts: any ServiceAccountSource, logger: Logger) {
    self.settings = settings
    self.accounts = accounts
    self.logger = logger
  }

  package nonisolated func covers(_ image: String) -> Bool {
    settings.providers.contains { $0.covers(image) }
  }

  /// Whether any pod would only wait for a run that has begun, or for runs that all pods share.
  package func isRunning(for image: String) -> Bool {
    let (providers, repository) = (
      settings.providers.filter { $0.covers(image) }, RegistryKeyring.repository(of: image)
    )
    return providers.allSatisfy { $0.token == nil }
      && providers.contains { runs[RunKey(provider: $0.name, repository: repository)] != nil }
  }

  /// How many calls wait for a run.
  var waiterCount: Int { runs.values.reduce(0) { $0 + $1.waiters.count } }

  /// In the order of the providers. One that fails is logged and left out, since another login may do.
  package func credentials(for image: String, of pod: Pod) async -> [ProvidedCredential] {
    var found: [ProvidedCredential] = []
    for provider in settings.providers where provider.covers(image) {
      do {
        found += try await credentials(from: provider, for: RegistryKeyring.repository(of: image), of: pod)
      } catch {
        guard !Task.isCancelled else { break }
        logger.warning(
          "the image credential provider \(provider.name) has failed",
          metadata: ["image": "\(image)", "pod": "\(pod.key)", "error": "\(error)"])
      }
    }
    return found
  }

  private func credentials(from provider: CredentialProvider, for repository: String, of pod: Pod)
    async throws
    -> [ProvidedCredential]
  {
    var request: JSONValue = [
      "apiVersion": .string(provider.apiVersion), "kind": "CredentialProviderRequest",
      "image": .string(repository),
    ]
    var account: Account?
    var identity: [String] = []
    if let attributes = provider.token, attributes.requiresAccount || !pod.spec.serviceAccountName.isEmpty {
      guard let found = try await self.account(of: pod, attributes) else { return [] }
      account = found
      identity = [found.uid, found.annotations.text, attributes.cachesByToken ? found.token : ""]
      request["serviceAccountToken"] = .string(found.token)
      if found.annotations != [:] { request["serviceAccountAnnotations"] = found.annotations }
    }
    let response: ProviderResponse
    if let cached = caches[provider.name]?.response(for: repository, identity: identity, at: .now - start) {
      response = cached
    } else {
      let key = RunKey(
        provider: provider.name, repository: repository, account: account.map { identity + [$0.token] } ?? [])
      response = try await share(key) { [request, identity, token = account?.token] in
        try await self.fetch(from: provider, request, for: repository, identity: identity, token: token)
      }
    }
    return RegistryKeyring(logins: response.logins).credentials(for: repository).map {
      ProvidedCredential(username: $0.username, password: $0.password, accountUID: account?.uid)
    }
  }

  private func fetch(
    from provider: CredentialProvider, _ request: JSONValue, for repository: String, identity: [String],
    token: String?
  ) async throws -> ProviderResponse {
    let response = try ProviderResponse(await run(provider, request), of: provider, token: token)
    caches[provider.name, default: ResponseCache()].add(
      response, for: repository, identity: identity, at: .now - start)
    return response
  }

  /// Joins the run with this key, or begins it. It is cancelled only with the last of its callers.
  private func share(_ key: RunKey, _ work: @escaping @Sendable () async throws -> ProviderResponse)
    async throws
    -> ProviderResponse
  {
    lastWaiter += 1
    let (id, (responses, waiter)) = (
      lastWaiter, AsyncThrowingStream<ProviderResponse, any Error>.makeStream()
    )
    if runs[key] == nil {
      let task = Task {
        let result: Result<ProviderResponse, any Error>
        do { result = .success(try await work()) } catch { result = .failure(error) }
        guard let run = runs[key], run.number == id else { return }
        runs[key] = nil
        for waiter in run.waiters.values { waiter.yield(with: result) }
      }
      runs[key] = Run(task: task, number: id)
    }
    runs[key]?.waiters[id] = waiter
    defer {
      runs[key]?.waiters[id] = nil
      if runs[key]?.waiters.isEmpty == true { runs.removeValue(forKey: key)?.task.cancel() }
    }
    for try await response in responses { return response }
    throw CancellationError()
  }

  /// Nil if the provider is not for this pod.
  private func account(of pod: Pod, _ attributes: CredentialProvider.TokenAttributes) async throws -> Account?
  {
    guard !pod.spec.serviceAccountName.isEmpty else { return nil }
    let account = try await accounts.serviceAccount(of: pod)
    guard attributes.requiredAnnotations.allSatisfy({ account.annotations[$0] != nil }) else { return nil }
    var annotations: JSONValue = [:]
    for key in attributes.requiredAnnotations + attributes.optionalAnnotations {
      annotations[key] = account.annotations[key].map { .string($0) }
    }
    return Account(
      uid: account.uid, token: try await accounts.token(of: pod, audience: attributes.audience),
      annotations: annotations)
  }

  /// `Program` would not do: the variables may be secrets, and the output is limited to far less.
  private func run(_ provider: CredentialProvider, _ request: JSONValue) async throws -> [UInt8] {
    let (path, input) = (settings.path(of: provider), request.encodedSorted() + [10])
    let late = ProviderFailure("it did not finish within \(settings.timeout)")
    return try await withTimeout(settings.timeout, throwing: late) {
      var variables: [Environment.Key: String?] = [:]
      for (name, value) in provider.environment { variables[Environment.Key(stringLiteral: name)] = value }
      let result = try await Subprocess.run(
        .path(FilePath(path)), arguments: Arguments(provider.arguments),
        environment: .inherit.updating(variables), input: .inputWriter,
        output: .bytes(limit: Self.maxOutputBytes), error: .bytes(limit: Self.maxOutputBytes)
      ) { execution in
        // A program may exit without reading, and its status says why.
        _ = try? await execution.standardInputWriter.write(input)
      }
      guard result.terminationStatus.isSuccess else {
        // A program may quote its request, and the message goes to the log.
        let token = Array((request["serviceAccountToken"]?.string ?? "").utf8)
        let text =
          token.isEmpty ? result.standardError : result.standardError.replacing(token, with: "[token]".utf8)
        let message = String(decoding: text.prefix(1024), as: UTF8.self)
        throw ProviderFailure("\(result.terminationStatus): \(message)")
      }
      return result.standardOutput
    }
  }
}
