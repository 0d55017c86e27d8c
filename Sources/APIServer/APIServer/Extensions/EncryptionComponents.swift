internal import APICredentials
internal import Encryption
internal import Logging
internal import Metrics
internal import Synchronization
internal import TLS

/// How objects are encrypted in the store.
package struct EncryptionOptions: Sendable {
  /// Empty: nothing is encrypted.
  package var configurationFile = ""
  package var reloadsAutomatically = false
}

/// Loads the encryption configuration into the store's wrapper, and reloads it when its file changes.
final class EncryptionComponents: ServerExtension {
  private let context: ServerContext
  private let file: WatchedFiles<EncryptionConfiguration>
  private let reloads = Mutex((successes: 0, failures: 0))

  init(_ context: ServerContext) throws {
    self.context = context
    let path = context.options.encryption.configurationFile
    file = try WatchedFiles([path]) { contents in
      try CredentialsError.parsing(path) { try contents[path].map(EncryptionConfiguration.init) ?? .init() }
    }
    configure(file.value)
  }

  private func configure(_ configuration: EncryptionConfiguration) {
    for store in context.stores { store.objects.configure(configuration) }
  }

  func run() async {
    guard context.options.encryption.reloadsAutomatically else { return }
    var file = file
    while (try? await Task.sleep(for: .seconds(1))) != nil {
      do {
        guard try file.poll(apply: configure) else { continue }
        reloads.withLock { $0.successes += 1 }
        context.logger.notice("reloaded the encryption configuration")
      } catch {
        reloads.withLock { $0.failures += 1 }
        context.logger.error(
          "cannot reload the encryption configuration, so the previous one stays in use: \(error)")
      }
    }
  }

  func writeMetrics(into text: inout MetricText) {
    guard context.options.encryption.reloadsAutomatically else { return }
    let name = "apiserver_encryption_config_controller_automatic_reloads_total"
    let (successes, failures) = reloads.withLock { $0 }
    text.family(name, .counter, "Reloads of the encryption configuration, by status.")
    text.sample(name, "status=\"success\"", Double(successes))
    text.sample(name, "status=\"failure\"", Double(failures))
  }
}
