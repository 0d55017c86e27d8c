import FoundationEssentials
import SwiftProtobuf
import Testing

@testable import Encryption

private let key = Array("/registry/secrets/default/a".utf8)
private let object = Array("k8s\0an object".utf8)

@Suite struct KMSProviderTests {
  private let plugin = FakePlugin()

  private func check(_ provider: KMSProvider, after time: Duration = .zero) async {
    plugin.change { $0.now += time }
    await provider.poll()?.value
  }

  @Test func `a value of kube-apiserver is read, and its plugin gets what it returned`() async throws {
    plugin.change { $0.plaintext = UpstreamValue.seed }
    let provider = plugin.provider()
    await check(provider)

    guard case .value(let plain, isStale: false) = try await provider.decrypt(UpstreamValue.stored, key: key)
    else { throw KMSFailure("the value is stale or unreadable") }

    #expect(plain.starts(with: "k8s\0".utf8))
    #expect(String(decoding: plain, as: UTF8.self).contains("from kube-apiserver"))
    let request = try #require(plugin.current.decryptions.first)
    #expect(request.keyID == "first" && Array(request.annotations.keys) == ["nonce.kms.example.com"])
  }

  @Test func `a value under a plain AES key is read, and is stale`() async throws {
    let secret = Array(UInt8(0)..<32)
    var stored = KMSEncryptedObject()
    let cipher = EncryptionKey(.aesgcm, prefix: [], secret: secret)
    stored.encryptedData = Data(try #require(cipher.encrypt(object, key: key)))
    stored.keyID = "first"
    stored.encryptedSource = Data(secret.reversed())
    let bytes: [UInt8] = try stored.serializedBytes()
    let provider = plugin.provider()
    await check(provider)

    #expect(
      try await provider.decrypt(FakePlugin.settings.prefix + bytes, key: key)
        == .value(object, isStale: true))
  }

  @Test func `each key ID gets one seed, and a rotation makes earlier values stale`() async throws {
    let provider = plugin.provider()
    let old = try await provider.encrypt(object, key: key)
    await check(provider, after: KMSProvider.healthyPeriod)
    #expect(try await provider.encrypt(object, key: key) != old)
    #expect(plugin.current.encryptions == 1)

    plugin.change { $0.status.keyID = "second" }
    await check(provider, after: KMSProvider.healthyPeriod - .seconds(1))
    #expect(try await provider.decrypt(old, key: key) == .value(object, isStale: false))
    await check(provider, after: .seconds(1))

    let new = try await provider.encrypt(object, key: key)
    #expect(try await provider.decrypt(old, key: key) == .value(object, isStale: true))
    #expect(try await provider.decrypt(new, key: key) == .value(object, isStale: false))
    #expect(plugin.current.encryptions == 2 && plugin.current.decryptions.isEmpty)
  }

  @Test func `a rotation that the server cannot follow makes values stale, so that their rewrite fails`()
    async throws
  {
    let provider = plugin.provider()
    let old = try await provider.encrypt(object, key: key)
    plugin.change { state in
      state.status.keyID = "second"
      state.changeEncryption = { $0.keyID = "first" }
    }

    await check(provider, after: KMSProvider.writeLifetime)

    #expect(try await provider.decrypt(old, key: key) == .value(object, isStale: true))
    await #expect(throws: KMSFailure.self) { try await provider.encrypt(object, key: key) }
  }

  @Test func `in an outage, writes go on for three minutes and reads of the own seed for good`() async throws
  {
    let provider = plugin.provider()
    let stored = try await provider.encrypt(object, key: key)
    plugin.change { $0.isDown = true }

    await check(provider, after: .seconds(179))
    #expect(provider.failure?.description == "the KMS provider 'vault' is not healthy: it is down")
    _ = try await provider.encrypt(object, key: key)
    await check(provider, after: .seconds(1))
    await #expect(throws: KMSFailure("the KMS provider 'vault' has no current key: it is down")) {
      try await provider.encrypt(object, key: key)
    }
    await check(provider, after: SecretCache.lifetime * 2)
    #expect(try await provider.decrypt(stored, key: key) == .value(object, isStale: true))

    plugin.change { $0.isDown = false }
    await check(provider, after: KMSProvider.unhealthyPeriod)
    _ = try await provider.encrypt(object, key: key)
    #expect(provider.failure == nil && plugin.current.encryptions == 1)
  }

  @Test func `readers of one seed share a call, and a failed call is repeated after a pause`() async throws {
    let stored = try await plugin.provider().encrypt(object, key: key)
    let provider = plugin.provider()
    func successfulReads() async -> Int {
      await withTaskGroup(of: Bool.self) { group in
        for _ in 0..<50 { group.addTask { (try? await provider.decrypt(stored, key: key)) != nil } }
        return await group.reduce(0) { $0 + ($1 ? 1 : 0) }
      }
    }

    plugin.change { $0.isDown = true }
    #expect(await successfulReads() == 0)
    #expect(plugin.current.decryptions.count == 1)

    plugin.change { ($0.isDown, $0.now) = (false, SecretCache.retryPause) }
    #expect(await successfulReads() > 0)
    plugin.change { ($0.isDown, $0.now) = (true, .seconds(3600)) }
    #expect(await successfulReads() == 50)
    #expect(plugin.current.decryptions.count == 2)
  }

  @Test(arguments: [0, 31, 32, 2000])
  func `a wrong answer to Decrypt is not kept`(length: Int) async throws {
    let stored = try await plugin.provider().encrypt(object, key: key)
    let provider = plugin.provider()
    await check(provider)
    plugin.change { $0.plaintext = Array(repeating: 7, count: length) }
    if case .value = try? await provider.decrypt(stored, key: key) { Issue.record("a wrong seed decrypts") }

    plugin.change { ($0.plaintext, $0.now) = (nil, SecretCache.retryPause) }

    #expect(try await provider.decrypt(stored, key: key) == .value(object, isStale: false))
  }

  @Test func `a value that is cut or moved does not decrypt`() async throws {
    let provider = plugin.provider()
    let stored = try await provider.encrypt(object, key: key)
    var cases = (FakePlugin.settings.prefix.count..<stored.count).map { (Array(stored[..<$0]), key) }
    cases.append((stored, key + [0x62]))

    for (value, key) in cases {
      if case .value = try await provider.decrypt(value, key: key) { Issue.record("\(value) decrypts") }
    }
  }

  @Test func `a plugin that breaks the protocol is not healthy`() async {
    let cases: [(String, (inout FakePlugin.State) -> Void)] = [
      ("the health \"sealed\\n\"", { $0.status.healthz = "sealed\n" }),
      ("the version \"v1\", not v2", { $0.status.version = "v1" }),
      ("a key ID of 0 bytes", { $0.status.keyID = "" }),
      ("a key ID of 1025 bytes", { $0.status.keyID = String(repeating: "k", count: 1025) }),
      ("different key IDs", { $0.changeEncryption = { $0.keyID = "other" } }),
      ("1 to 1024 bytes", { $0.changeEncryption = { $0.ciphertext = Data() } }),
      ("1 to 1024 bytes", { $0.changeEncryption = { $0.ciphertext = Data(count: 1025) } }),
      ("fully qualified", { $0.changeEncryption = { $0.annotations = ["name": Data()] } }),
      ("more than 32768 bytes", { $0.changeEncryption = { $0.annotations = ["a.b": Data(count: 32766)] } }),
    ]
    for (expected, change) in cases {
      let plugin = FakePlugin()
      plugin.change(change)
      let provider = plugin.provider()

      await provider.poll()?.value

      let message = provider.failure?.description ?? ""
      #expect(message.contains(expected), "\(message)")
    }
  }
}
