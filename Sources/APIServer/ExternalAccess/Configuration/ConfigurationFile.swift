internal import ComponentConfig
internal import Logging
internal import MetricTypes
internal import Synchronization
internal import TLS

/// A configuration file that is reloaded when it changes. Content that cannot be used changes nothing.
final class ConfigurationFile<Value: Sendable>: Sendable {
  private struct Version: Sendable {
    let value: Value
    let hash: String
  }

  private struct Reloads {
    var activeHash: String
    /// The number of reloads and the time of the last one, by status.
    var results: [String: (count: Int, time: Double)] = [:]
  }

  private static var pollInterval: Duration { .milliseconds(500) }
  private static var retryInterval: Duration { .seconds(10) }

  private let path: String
  /// "authentication" or "authorization".
  private let subject: String
  private let initialFiles: WatchedFiles<Version>
  private let reloads: Mutex<Reloads>

  /// The error names the flag, the file and the field.
  init(_ path: String, of subject: String, parse: @escaping @Sendable ([UInt8]) throws(Failure) -> Value)
    throws(Failure)
  {
    self.path = path
    self.subject = subject
    do {
      initialFiles = try WatchedFiles([path]) { contents in
        let bytes = contents[path] ?? []
        do throws(Failure) {
          return Version(value: try parse(bytes), hash: hashLabel(bytes))
        } catch {
          throw Failure(description: "\(path): \(error)")
        }
      }
    } catch {
      throw Failure(description: "--\(subject)-config: \(error)")
    }
    reloads = Mutex(Reloads(activeHash: initialFiles.value.hash))
  }

  var initial: Value { initialFiles.value.value }

  /// Applies each valid change until the task is cancelled. If `apply` fails, it is tried again until the file
  /// changes, because the cause may be outside the file.
  func run(logger: Logger, apply: (Value) async throws(Failure) -> Void) async {
    var files = initialFiles
    var nextAttempt: ContinuousClock.Instant?
    while !Task.isCancelled {
      try? await Task.sleep(for: Self.pollInterval)
      do {
        let isDue = nextAttempt.map { $0 <= .now } ?? false
        guard try files.poll(apply: { _ in }) || isDue else { continue }
      } catch {
        nextAttempt = nil
        record(failure: "\(error)", logger)
        continue
      }
      do {
        try await apply(files.value.value)
        nextAttempt = nil
        record("success", activeHash: files.value.hash)
        logger.notice("reloaded the \(subject) configuration", metadata: ["file": "\(path)"])
      } catch {
        nextAttempt = .now + Self.retryInterval
        record(failure: "\(path): \(error)", logger)
      }
    }
  }

  private func record(failure: String, _ logger: Logger) {
    record("failure", activeHash: nil)
    logger.error(
      "cannot reload the \(subject) configuration, so the previous one stays in use",
      metadata: ["error": "\(failure)"])
  }

  private func record(_ status: String, activeHash: String?) {
    reloads.withLock { reloads in
      reloads.results[status] = ((reloads.results[status]?.count ?? 0) + 1, unixSeconds())
      if let activeHash { reloads.activeHash = activeHash }
    }
  }

  /// - server: the label that identifies this API server.
  func writeMetrics(into text: inout MetricText, server: String) {
    let (hash, results) = reloads.withLock { ($0.activeHash, $0.results.sorted { $0.key < $1.key }) }
    let prefix = "apiserver_\(subject)_config_controller_"
    let (total, last) = (
      prefix + "automatic_reloads_total", prefix + "automatic_reload_last_timestamp_seconds"
    )
    text.family(total, .counter, "Reloads of the configuration file, by status.")
    for (status, result) in results {
      text.sample(total, "\(server),status=\"\(status)\"", Double(result.count))
    }
    text.family(last, .gauge, "Time of the last reload of the configuration file, by status.")
    for (status, result) in results { text.sample(last, "\(server),status=\"\(status)\"", result.time) }
    text.family(prefix + "last_config_info", .gauge, "Hash of the configuration file that is in use.")
    text.sample(prefix + "last_config_info", "\(server),hash=\"\(hash)\"", 1)
  }
}
