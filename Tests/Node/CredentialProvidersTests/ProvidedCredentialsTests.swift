import ComponentConfig
import Foundation
import KubeObject
import KubeTypes
import Logging
import TestSupport
import Testing

@testable import CredentialProviders

/// The provider is a shell script, which logs its requests and responds with its variable `RESPONSE`.
@Suite final class ProvidedCredentialsTests {
  private struct Accounts: ServiceAccountSource {
    func serviceAccount(of pod: Pod) -> ServiceAccount {
      let name = pod.spec.serviceAccountName
      return .with {
        $0.metadata.uid = "uid-" + name
        $0.metadata.annotations = name == "plain" ? [:] : ["role": name, "private": "x"]
      }
    }

    func token(of pod: Pod, audience: String) -> String { "\(audience)-\(pod.name)" }
  }

  private static let script = #"read -r line; echo "$line" >>"$1"; echo "$RESPONSE""#
  private let directory = "/tmp/tern-providers-" + UUID().uuidString.prefix(8)

  init() throws {
    // As in every process of Tern. A provider may exit without reading its request.
    _ = signal(SIGPIPE, SIG_IGN)

    try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
  }

  deinit { try? FileManager.default.removeItem(atPath: directory) }

  private var requests: [JSONValue] {
    let text = (try? String(contentsOfFile: directory + "/log", encoding: .utf8)) ?? ""
    return text.split(separator: "\n").compactMap { try? JSONValue.parse(Array($0.utf8)) }
  }

  private func settings(
    scope: String = "Registry", password: String = "word", duration: String = "1h", more: String = "",
    script: String = script
  ) throws -> CredentialProviderSettings {
    let version = "credentialprovider.kubelet.k8s.io/v1"
    let response: JSONValue = [
      "apiVersion": .string(version), "kind": "CredentialProviderResponse", "cacheKeyType": .string(scope),
      "auth": ["*.example": ["username": "me", "password": .string(password)]],
    ]
    try """
    {apiVersion: kubelet.config.k8s.io/v1, kind: CredentialProviderConfig, providers: [{name: sh,
      apiVersion: \(version), matchImages: ['*.example'], defaultCacheDuration: \(duration),
      args: [-c, '\(script)', sh, \(directory)/log], env: [{name: RESPONSE, value: '\(response.text)'}], \(more)}]}
    """.write(toFile: directory + "/config.yaml", atomically: true, encoding: .utf8)
    var settings = CredentialProviderSettings()
    settings.binDirectory = "/bin"
    try settings.read(path: directory)
    try settings.validate()
    return settings
  }

  private func attributes(_ cacheType: String) -> String {
    """
    tokenAttributes: {serviceAccountTokenAudience: registry, cacheType: \(cacheType), requireServiceAccount: true,
      requiredServiceAccountAnnotationKeys: [role]}
    """
  }

  private func fetch(
    _ settings: CredentialProviderSettings, _ pulls: [(image: String, pod: String, account: String)]
  )
    async -> [[ProvidedCredential]]
  {
    let providers = ProvidedCredentials(
      settings, accounts: Accounts(), logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
    var results: [[ProvidedCredential]] = []
    for pull in pulls {
      let pod = Pod.with { ($0.metadata.name, $0.spec.serviceAccountName) = (pull.pod, pull.account) }
      results.append(await providers.credentials(for: pull.image, of: pod))
    }
    return results
  }

  @Test(arguments: [("Image", "1h", 3), ("Registry", "1h", 2), ("Global", "1h", 1), ("Global", "0s", 4)])
  func `a response is cached as it says, and only matching images run the provider`(
    scope: String, duration: String, runs: Int
  ) async throws {
    let images = ["a.example/x:1", "a.example/x:2", "a.example/y", "b.example/x", "a.other/x"]

    let results = await fetch(try settings(scope: scope, duration: duration), images.map { ($0, "p", "one") })

    let login = ProvidedCredential(username: "me", password: "word")
    #expect(results == [[login], [login], [login], [login], []])
    #expect(requests.count == runs && requests.first?["image"] == "a.example/x")
    #expect(requests.first?["serviceAccountToken"] == nil)
  }

  @Test(arguments: [("ServiceAccount", 2), ("Token", 3)])
  func `logins for one service account are never given to another`(cacheType: String, runs: Int) async throws
  {
    let pods = [("p", "one"), ("q", "one"), ("r", "two"), ("s", "plain"), ("t", "")]

    let results = await fetch(try settings(more: attributes(cacheType)), pods.map { ("a.example/x", $0, $1) })

    #expect(results.map { $0.map(\.accountUID) } == [["uid-one"], ["uid-one"], ["uid-two"], [], []])
    #expect(requests.count == runs && requests.first?["serviceAccountToken"] == "registry-p")
    #expect(requests.first?["serviceAccountAnnotations"] == ["role": "one"])
  }

  @Test func `pods that start together share a run, which outlasts the pod that began it`() async throws {
    let script = Self.script + #"; until [ -e "$1.go" ]; do sleep 0.05; done"#
    let providers = ProvidedCredentials(
      try settings(duration: "0s", script: script), accounts: Accounts(), logger: Logger(label: "test"))
    let pull = { Task { await providers.credentials(for: "a.example/x", of: Pod()) } }
    let first = pull()
    try await eventually { await providers.waiterCount == 1 }
    let others = (0..<4).map { _ in pull() }
    try await eventually { await providers.waiterCount == 5 }
    #expect(await providers.isRunning(for: "a.example/x:2"))

    first.cancel()
    #expect(await first.value == [])
    try "".write(toFile: directory + "/log.go", atomically: true, encoding: .utf8)

    for other in others { #expect(await other.value.map(\.password) == ["word"]) }
    #expect(requests.count == 1)
    #expect(await !providers.isRunning(for: "a.example/x"))
  }

  @Test(arguments: [("ServiceAccount", 0), ("Token", 1)])
  func `the token is a password only if it is not shared`(cacheType: String, count: Int) async throws {
    let settings = try settings(password: "registry-p", more: attributes(cacheType))

    #expect(await fetch(settings, [("a.example/x", "p", "one")]).map(\.count) == [count])
  }

  @Test(arguments: [#"echo "$RESPONSE"; exit 1"#, "echo {}", "exec yes", "exec sleep 1000"])
  func `a provider that fails, floods or hangs gives nothing`(script: String) async throws {
    var settings = try settings(script: script)
    if script.contains("sleep") { settings.timeout = .milliseconds(50) }

    #expect(await fetch(settings, [("a.example/x", "p", "one")]) == [[]])
  }

  @Test(arguments: ["matchImage: []", "tokenAttributes: {serviceAccountTokenAudience: a}"])
  func `a faulty configuration is refused`(more: String) {
    #expect(throws: ConfigurationFieldError.self) { try self.settings(more: more) }
  }

  @Test func `a missing program is refused`() throws {
    var settings = try settings()

    settings.binDirectory = directory

    #expect(throws: ConfigurationFieldError.self) { try settings.validate() }
  }
}
