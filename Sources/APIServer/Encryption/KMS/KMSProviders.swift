internal import Host
package import MetricTypes
package import NIOCore
internal import Synchronization

/// The KMS providers of one server. One whose settings stay the same keeps its seeds over a reload.
package final class KMSProviders: Sendable {
  private struct State {
    /// Also has the providers of a configuration that is not in use yet.
    var running: [KMSSettings: KMSProvider] = [:]
    var inUse: [KMSProvider] = []
  }

  private let group: any EventLoopGroup
  private let metrics: KMSMetrics
  private let state = Mutex(State())

  /// - serverID: the name of the server's identity lease, whose hash is a label of metrics.
  package init(group: any EventLoopGroup, serverID: String) {
    self.group = group
    metrics = KMSMetrics(serverID: serverID)
  }

  private func providers(of configuration: EncryptionConfiguration) -> [KMSProvider] {
    state.withLock { state in
      configuration.kmsSettings.map { settings in
        let provider =
          state.running[settings]
          ?? KMSProvider(
            settings, plugin: SocketPlugin(settings, on: group.next(), metrics: metrics), metrics: metrics
          ) { Clocks.uptime }
        state.running[settings] = provider
        return provider
      }
    }
  }

  /// Checks the providers that `configuration` adds, and returns why one is not healthy, or nil. Those in use
  /// are left out, so that the configuration can be changed during an outage. Those of an earlier
  /// configuration that was never applied are closed.
  package func prepare(_ configuration: EncryptionConfiguration) async -> String? {
    let inUse = state.withLock { $0.inUse.map(\.settings) }
    await close(except: inUse + configuration.kmsSettings)
    let added = providers(of: configuration).filter { !inUse.contains($0.settings) }
    let checks = added.compactMap { $0.poll() }
    // No request shares these checks, and a server that stops must not wait for a plugin that hangs.
    await withTaskCancellationHandler {
      for check in checks { await check.value }
    } onCancel: {
      for check in checks { check.cancel() }
    }
    return added.compactMap(\.failure).first?.description
  }

  package func apply(_ configuration: EncryptionConfiguration, to stores: [EncryptedStore]) {
    let providers = providers(of: configuration)
    state.withLock { $0.inUse = providers }
    for store in stores { store.configure(configuration, kms: providers) }
  }

  /// Closes the providers that are not in use, or all of them.
  package func close(all: Bool) async {
    await close(except: all ? [] : state.withLock { $0.inUse.map(\.settings) })
  }

  private func close(except kept: [KMSSettings]) async {
    let unused = state.withLock { state in
      defer { state.running = state.running.filter { kept.contains($0.key) } }
      return state.running.values.filter { !kept.contains($0.settings) }
    }
    for provider in unused { await provider.close() }
  }

  /// Begins the checks that are due. Call it about once a second.
  package func poll() {
    for provider in state.withLock({ $0.inUse }) { provider.poll() }
  }

  var runningNames: [String] { state.withLock { $0.running.keys.map(\.name) } }
  package var isEmpty: Bool { state.withLock { $0.inUse.isEmpty } }
  package var haveBeenChecked: Bool { state.withLock { $0.inUse }.allSatisfy(\.hasBeenChecked) }

  /// Why providers in use are not healthy, or nil.
  package var failure: String? {
    let failures = state.withLock { $0.inUse }.compactMap { $0.failure?.description }
    return failures.isEmpty ? nil : failures.joined(separator: "; ")
  }

  package func writeMetrics(into text: inout MetricText) {
    let sizes = state.withLock { $0.inUse }.map { (provider: $0.settings.name, size: $0.cacheSize) }
    metrics.write(cacheSizes: sizes, into: &text)
  }
}
