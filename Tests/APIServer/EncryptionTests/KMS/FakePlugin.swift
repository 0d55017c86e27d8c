import FoundationEssentials
import Synchronization

@testable import Encryption

/// A plugin that "encrypts" by reversing bytes, and the clock of the providers that use it.
final class FakePlugin: KMSPlugin {
  struct State {
    var now = Duration.zero
    var isDown = false
    var status = KMSStatusResponse()
    var changeEncryption: @Sendable (inout KMSEncryptResponse) -> Void = { _ in }
    var duringDecryption: @Sendable () -> Void = {}
    /// Replaces the result of Decrypt.
    var plaintext: [UInt8]?
    var encryptions = 0
    var decryptions: [KMSDecryptRequest] = []
  }

  static let settings = KMSSettings(name: "vault", socket: "/kms.sock", timeout: .seconds(3))

  private let state = Mutex(State())

  init() {
    change { ($0.status.version, $0.status.healthz, $0.status.keyID) = ("v2", "ok", "first") }
  }

  var current: State { state.withLock { $0 } }

  func change(_ body: (inout State) -> Void) { state.withLock { body(&$0) } }

  /// The provider of a server that has just started.
  func provider() -> KMSProvider {
    KMSProvider(Self.settings, plugin: self, metrics: KMSMetrics(serverID: "test")) { self.current.now }
  }

  func status() async throws(KMSFailure) -> KMSStatusResponse {
    try checkIsUp()
    return current.status
  }

  func encrypt(_ request: KMSEncryptRequest) async throws(KMSFailure) -> KMSEncryptResponse {
    change { $0.encryptions += 1 }
    try checkIsUp()
    var response = KMSEncryptResponse()
    response.ciphertext = Data(request.plaintext.reversed())
    response.keyID = current.status.keyID
    current.changeEncryption(&response)
    return response
  }

  func decrypt(_ request: KMSDecryptRequest) async throws(KMSFailure) -> KMSDecryptResponse {
    change { $0.decryptions.append(request) }
    await Task.yield()
    current.duringDecryption()
    try checkIsUp()
    var response = KMSDecryptResponse()
    response.plaintext = Data(current.plaintext ?? Array(request.ciphertext.reversed()))
    return response
  }

  func close() {}

  private func checkIsUp() throws(KMSFailure) {
    if current.isDown { throw KMSFailure("it is down") }
  }
}
