internal import APICredentials
internal import ConfigurationMetrics
internal import Encryption
internal import Host
internal import Logging
internal import MetricTypes
internal import TLS

/// How objects are encrypted in the store.
package struct EncryptionOptions: Sendable {
  /// Empty: nothing is encrypted.
  package var configurationFile = ""
  package var reloadsAutomatically = false
}

/// Loads the encryption configuration into the store's wrapper, reloads it when its file changes, and follows
/// the health of its KMS plugins.
final class EncryptionComponents: ServerExtension {
  private struct Version: Sendable {
    let configuration: EncryptionConfiguration
    let bytes: [UInt8]
  }

  private let context: ServerContext
  private let file: WatchedFiles<Version>
  private let kms: KMSProviders
  private let reloads: ReloadMetrics

  init(_ context: ServerContext) throws {
    self.context = context
    let path = context.options.encryption.configurationFile
    file = try WatchedFiles([path]) { contents in
      let configuration = try CredentialsError.parsing(path) {
        try contents[path].map(EncryptionConfiguration.init) ?? .init()
      }
      return Version(configuration: configuration, bytes: contents[path] ?? [])
    }
    reloads = ReloadMetrics(of: "encryption", content: file.value.bytes)
    kms = KMSProviders(group: context.group, serverID: context.serverID)
    kms.apply(file.value.configuration, to: context.stores.map(\.objects))
    if mayUseKMS {
      context.health.add(HealthChecks.Check("kms-providers", .readiness) { [kms] in kms.failure })
    }
  }

  private var mayUseKMS: Bool { context.options.encryption.reloadsAutomatically || !kms.isEmpty }

  func run() async {
    guard mayUseKMS else { return }
    await withTaskGroup { group in
      group.addTask { await self.followPlugins() }
      if context.options.encryption.reloadsAutomatically { await followFile() }
    }
  }

  func shutDown() async { await kms.close(all: true) }

  private func followPlugins() async {
    var logged: String?
    repeat {
      kms.poll()
      let failure = kms.haveBeenChecked ? kms.failure : logged
      if let failure, failure != logged { context.logger.error("\(failure)") }
      if failure == nil, logged != nil { context.logger.notice("the KMS providers are healthy again") }
      logged = failure
    } while await Task.nextRound(of: .milliseconds(500))
  }

  /// A file that adds a KMS provider waits until that is healthy, since writes would fail until then.
  private func followFile() async {
    var file = file
    var waiting: (version: Version, isLogged: Bool)?
    while await Task.nextRound(of: .seconds(1)) {
      do {
        _ = try file.poll { waiting = ($0, false) }
      } catch {
        waiting = nil
        reportFailedReload("\(error)")
      }
      if let (version, isLogged) = waiting {
        if let failure = await kms.prepare(version.configuration) {
          if !isLogged, !Task.isCancelled {
            reportFailedReload(failure + ". The file takes effect once the provider is healthy")
          }
          waiting?.isLogged = true
          continue
        }
        waiting = nil
        kms.apply(version.configuration, to: context.stores.map(\.objects))
        reloads.recordSuccess(content: version.bytes)
        context.logger.notice("reloaded the encryption configuration")
      }
      await kms.close(all: false)
    }
  }

  private func reportFailedReload(_ reason: String) {
    reloads.recordFailure()
    context.logger.error(
      "cannot reload the encryption configuration, so the previous one stays in use: \(reason)")
  }

  func writeMetrics(into text: inout MetricText) {
    kms.writeMetrics(into: &text)
    guard !context.options.encryption.configurationFile.isEmpty else { return }
    reloads.write(into: &text, serverID: context.serverID)
  }
}
