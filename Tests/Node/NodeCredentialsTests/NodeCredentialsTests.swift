import Foundation
import Host
import KubeClient
import KubeObject
import Logging
import PKI
import Synchronization
import TestSupport
import Testing

@testable import NodeCredentials

@Suite(.timeLimit(.minutes(1))) final class NodeCredentialsTests {
  private static let clientSigner = "kubernetes.io/kube-apiserver-client-kubelet"

  private let directory = NSTemporaryDirectory() + "tern-credentials-" + UUID().uuidString
  private let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
  private let signer: FakeSigner
  private var settings: NodeCredentials.Settings
  private var clientFile: String { directory + "/" + ClientCertificateSource.fileName }

  init() throws {
    signer = try FakeSigner()
    try Directories.create(directory)
    settings = NodeCredentials.Settings(nodeName: "a", kubeconfig: directory + "/node.conf")
    settings.certificateDirectory = directory
    settings.addresses = [try #require(IPAddress("10.0.0.5"))]
  }

  deinit { try? FileManager.default.removeItem(atPath: directory) }

  private func write(_ config: KubeConfig, to path: String) throws {
    try SmallFile.replace(path, with: config.fileContents(user: "user"))
  }

  private func addBootstrapKubeconfig(_ config: KubeConfig) throws {
    var config = config
    config.token = .text("token")
    settings.bootstrapKubeconfig = directory + "/bootstrap.conf"
    try write(config, to: directory + "/bootstrap.conf")
  }

  private func run(_ credentials: NodeCredentials, until condition: () -> Bool) async throws {
    let task = Task { await credentials.run() }
    defer { task.cancel() }
    try await eventually { condition() }
    task.cancel()
    await task.value
  }

  private func user(of client: KubeClient) async -> String {
    do { return String(decoding: try await client.raw("GET", "/").body, as: UTF8.self) } catch {
      return error.message
    }
  }

  @Test func `a client that is older than the first certificate works once that is issued`() async throws {
    try await signer.withServer { config in
      try addBootstrapKubeconfig(config)
      let credentials = try NodeCredentials(settings, group: threads, logger: logger)
      let client = try KubeClient(KubeConfig.load(path: settings.kubeconfig), group: threads)
      #expect(await user(of: client).hasPrefix("waiting for the client certificate"))

      try await run(credentials) { KeyPair.stored(at: clientFile) != nil }

      #expect(await user(of: client) == "system:node:a")
      #expect(signer.requests.withLock { $0 } == [Self.clientSigner + " by Bearer token"])
    }
  }

  @Test(arguments: [(Int64(950), "system:node:a"), (2000, "Bearer token")])
  func `an old certificate renews itself, and an expired one needs the token`(age: Int64, requester: String)
    async throws
  {
    try await signer.withServer { config in
      let old = try signer.issue("system:node:a", age: age)
      try old.store(at: clientFile)
      try write(config.authenticating(with: clientFile), to: settings.kubeconfig)
      try addBootstrapKubeconfig(config)
      settings.rotatesClientCertificate = true
      let credentials = try NodeCredentials(settings, group: threads, logger: logger)
      let client = try KubeClient(credentials.clientConfig(), group: threads)

      try await run(credentials) { KeyPair.stored(at: clientFile)?.leaf.der != old.leaf.der }

      #expect(signer.requests.withLock { $0 } == ["\(Self.clientSigner) by \(requester)"])
      #expect(await user(of: client) == "system:node:a")
    }
  }

  @Test func `a self-signed certificate is served until the requested one is issued`() async throws {
    try await signer.withServer { config in
      var config = config
      config.identity = try signer.issue("system:node:a").identity
      try write(config, to: settings.kubeconfig)
      settings.serving = .requested
      let credentials = try NodeCredentials(settings, group: threads, logger: logger)
      let now = Timestamp.now().seconds
      #expect(try !settings.servingPair(now: now).leaf.isIssued(by: signer.authority.certificate))

      try await run(credentials) { settings.requestedPair(now: now) != nil }

      let leaf = try settings.servingPair(now: now).leaf
      #expect(
        leaf.isIssued(by: signer.authority.certificate) && leaf.matches(ip: "10.0.0.5")
          && leaf.matches(host: "a"))
      settings.addresses = [try #require(IPAddress("10.0.0.6"))]
      #expect(settings.requestedPair(now: now) == nil)
    }
  }

  @Test func `a requested certificate follows the addresses that a cloud lists`() async throws {
    try await signer.withServer { config in
      var config = config
      config.identity = try signer.issue("system:node:a").identity
      try write(config, to: settings.kubeconfig)
      (settings.serving, settings.addresses) = (.requested, [])
      let credentials = try NodeCredentials(settings, group: threads, logger: logger)
      let listed = [try #require(IPAddress("10.0.0.6"))]

      let task = Task { await credentials.run(addresses: { listed }) }
      defer { task.cancel() }
      try await eventually { settings.requestedPair(now: Timestamp.now().seconds) != nil }
      task.cancel()
      await task.value

      #expect(try settings.servingPair(now: Timestamp.now().seconds).leaf.matches(ip: "10.0.0.6"))
    }
  }

  @Test func `a self-signed certificate is kept until it is due`() throws {
    let first = try settings.servingPair(now: 1_800_000_000).leaf

    #expect(try settings.servingPair(now: first.notBefore + 250 * 86_400).leaf.der == first.der)
    #expect(try settings.servingPair(now: first.notBefore + 330 * 86_400).leaf.der != first.der)
  }

  @Test func `a denied request is an error with its reason`() async throws {
    signer.deniesAll.store(true, ordering: .relaxed)
    try await signer.withServer { config in
      let client = try KubeClient(config, group: threads)
      let error = await #expect(throws: NodeCredentialsError.self) {
        try await CertificateOrder.client(nodeName: "a").place(with: client, logger: logger)
      }
      #expect(error?.description.contains("Denied: Unwelcome") == true)
    }
  }

  @Test func `the expiry follows a kubeconfig and the files that it names`() throws {
    var config = KubeConfig(server: ServerAddress(host: "127.0.0.1", port: 1))
    let pairs = try [900, 500, 100].map { try signer.issue("system:node:a", age: $0) }
    let expiry = CertificateExpiry()
    #expect(expiry.time(kubeconfig: settings.kubeconfig) == nil)

    for pair in [pairs[0], pairs[0], pairs[1]] {
      config.identity = pair.identity
      try write(config, to: settings.kubeconfig)
      #expect(expiry.time(kubeconfig: settings.kubeconfig) == pair.leaf.notAfter)
    }
    try write(config.authenticating(with: clientFile), to: settings.kubeconfig)
    for pair in [pairs[2], pairs[0]] {
      try pair.store(at: clientFile)
      #expect(expiry.time(kubeconfig: settings.kubeconfig) == pair.leaf.notAfter)
    }
  }

  @Test func `a certificate has an expiry only beside its own key`() throws {
    let (pair, keyFile, expiry) = (try signer.issue("a"), directory + "/key.pem", CertificateExpiry())
    try pair.store(at: clientFile)

    try signer.issue("b").store(at: keyFile)
    #expect(expiry.time(certificate: clientFile, key: keyFile) == nil)
    try pair.store(at: keyFile)
    #expect(expiry.time(certificate: clientFile, key: keyFile) == pair.leaf.notAfter)
  }

  @Test func `the rotation of an embedded certificate goes on from the newer one`() throws {
    var config = KubeConfig(server: ServerAddress(host: "127.0.0.1", port: 1))
    let (first, second) = (try signer.issue("system:node:a", age: 800), try signer.issue("system:node:a"))
    config.identity = first.identity
    try write(config, to: settings.kubeconfig)
    settings.rotatesClientCertificate = true

    _ = try ClientCertificateSource(settings)
    #expect(KeyPair.stored(at: clientFile)?.leaf.der == first.leaf.der)
    try second.store(at: clientFile)
    _ = try ClientCertificateSource(settings)
    #expect(KeyPair.stored(at: clientFile)?.leaf.der == second.leaf.der)
  }
}
