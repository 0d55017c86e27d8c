internal import ComponentConfig
internal import ConfigurationMetrics
internal import Logging
internal import MetricTypes
internal import TLS

/// A configuration file that is reloaded when it changes. Content that cannot be used changes nothing.
final class ConfigurationFile<Value: Sendable>: Sendable {
  private struct Version: Sendable {
    let value: Value
    let bytes: [UInt8]
  }

  private static var pollInterval: Duration { .milliseconds(500) }
  private static var retryInterval: Duration { .seconds(10) }

  private let path: String
  /// "authentication" or "authorization".
  private let subject: String
  private let initialFiles: WatchedFiles<Version>
  private let reloads: ReloadMetrics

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
          return Version(value: try parse(bytes), bytes: bytes)
        } catch {
          throw Failure(description: "\(path): \(error)")
        }
      }
    } catch {
      throw Failure(description: "--\(subject)-config: \(error)")
    }
    reloads = ReloadMetrics(of: subject, content: initialFiles.value.bytes)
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
        reloads.recordSuccess(content: files.value.bytes)
        logger.notice("reloaded the \(subject) configuration", metadata: ["file": "\(path)"])
      } catch {
        nextAttempt = .now + Self.retryInterval
        record(failure: "\(path): \(error)", logger)
      }
    }
  }

  private func record(failure: String, _ logger: Logger) {
    reloads.recordFailure()
    logger.error(
      "cannot reload the \(subject) configuration, so the previous one stays in use",
      metadata: ["error": "\(failure)"])
  }

  func writeMetrics(into text: inout MetricText, serverID: String) {
    reloads.write(into: &text, serverID: serverID)
  }
}
