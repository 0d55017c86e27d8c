import FoundationEssentials
import KubeStorage
import NIOCore
import NIOPosix
import Synchronization
import Testing

@testable import Encryption

/// Every page has one object.
private struct OneObjectStore: ObjectStore {
  let object: StoredObject

  func page(prefix: [UInt8], from startKey: [UInt8]?, limit: Int, revision: Int64) -> StoredPage {
    StoredPage(objects: [object], revision: 1, nextKey: nil, remaining: 0)
  }

  func get(_ key: [UInt8]) -> (object: StoredObject?, revision: Int64) { (object, 1) }
  func currentRevision() -> Int64 { 1 }
  func create(_ key: [UInt8], value: [UInt8], ttl: Int64?) -> WriteOutcome { .conflict(current: nil) }
  func delete(_ key: [UInt8], at modRevision: Int64) -> WriteOutcome { .conflict(current: nil) }
  func commit(_ write: StoreWrite, if condition: WriteCondition) -> WriteOutcome? { nil }

  func update(_ key: [UInt8], value: [UInt8], at modRevision: Int64, ttl: Int64?) -> WriteOutcome {
    .conflict(current: nil)
  }

  func watch(prefix: [UInt8], after revision: Int64) throws(StoreFailure) -> any StoreWatch {
    throw .cancelled
  }
}

private func configuration(name: String = "vault", socket: String, timeout: String = "200ms") throws
  -> EncryptionConfiguration
{
  let text = """
    {apiVersion: apiserver.config.k8s.io/v1, kind: EncryptionConfiguration, resources: [
      {resources: [secrets, wares.example.com],
       providers: [{kms: {apiVersion: v2, name: \(name), endpoint: 'unix://\(socket)', timeout: \(timeout)}}]}]}
    """
  return try EncryptionConfiguration(parsing: Array(text.utf8))
}

@Suite struct SlowPluginTests {
  private let socket = "/tmp/tern-kms-\(UUID())"
  private let providers = KMSProviders(group: MultiThreadedEventLoopGroup.singleton, serverID: "test")

  @Test func `only the plugin's resources wait for it, and only while it decrypts a seed`() async throws {
    let (plugin, key) = (FakePlugin(), Array("/registry/secrets/default/a".utf8))
    let value = try await plugin.provider().encrypt([1], key: key)
    let object = StoredObject(key: key, value: value, modRevision: 1, createRevision: 1)
    let store = EncryptedStore(OneObjectStore(object: object), prefix: "/registry")
    store.configure(try configuration(socket: FakePlugin.settings.socket), kms: [plugin.provider()])
    let waiting: @Sendable () -> [String] = {
      ["secrets", "configmaps", "example.com/wares"].filter {
        store.awaitsPlugin(prefix: Array("/registry/\($0)/".utf8))
      }
    }
    let duringCall = Mutex<[String]>([])
    plugin.change { $0.duringDecryption = { duringCall.withLock { $0 = waiting() } } }
    #expect(waiting().isEmpty)

    let page = try await store.page(prefix: key, from: nil, limit: 1, revision: 0)

    #expect(page.objects.map(\.value) == [[1]])
    #expect(duringCall.withLock { $0 } == ["secrets", "example.com/wares"])
    #expect(waiting().isEmpty)
  }

  @Test func `a configuration that replaces a waiting one closes its providers`() async throws {
    let failure = try await providers.prepare(configuration(name: "first", socket: socket))
    #expect(failure != nil && providers.runningNames == ["first"])

    _ = try await providers.prepare(configuration(name: "second", socket: socket))

    #expect(providers.runningNames == ["second"])
    await providers.close(all: true)
  }

  @Test func `the wait for a plugin that hangs can be cancelled`() async throws {
    let (connections, connected) = AsyncStream<Void>.makeStream()
    let silent = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .childChannelInitializer { channel in
        connected.yield()
        return channel.eventLoop.makeSucceededVoidFuture()
      }
      .bind(unixDomainSocketPath: socket).get()
    defer { try? FileManager.default.removeItem(atPath: socket) }
    let waiting = try configuration(socket: socket, timeout: "60s")
    let preparation = Task { [providers] in await providers.prepare(waiting) }
    for await _ in connections { break }

    preparation.cancel()

    let failure = await preparation.value ?? ""
    #expect(failure.contains("Status failed with Canceled"), "\(failure)")
    await providers.close(all: true)
    try await silent.close()
  }
}
