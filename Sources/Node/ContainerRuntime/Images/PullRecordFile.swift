internal import Host
internal import KubeObject
internal import Logging

/// Keeps `PullRecords` across restarts of the kubelet.
struct PullRecordFile: Sendable {
  private static let maxBytes = 256 << 20

  let directory: String

  var path: String { directory + "/image-pulls.json" }

  /// Blocks. If the file cannot be read, any image may be a private one.
  func read(logger: Logger) -> PullRecords {
    do {
      guard let bytes = try SmallFile.readIfPresent(path, limit: Self.maxBytes) else { return PullRecords() }
      var limits = JSONLimits.request
      limits.maxBytes = Self.maxBytes
      guard let records = PullRecords(try JSONValue.parse(bytes, limits: limits)) else {
        throw RuntimeFailure("it has an unknown format")
      }
      return records
    } catch {
      logger.error(
        """
        cannot read \(path), so pods must pull the node's images again. To let every pod use them instead, stop \
        the kubelet and remove that file
        """, metadata: ["error": "\(error)"])
      var records = PullRecords()
      records.begin(PullRecords.Intent())
      return records
    }
  }

  /// The write is queued before the caller's actor does anything else, so writes keep the order of their calls.
  func write(_ records: PullRecords, isolation: isolated (any Actor)? = #isolation) async throws {
    try await withCheckedThrowingContinuation { (continuation: CheckedContinuation<Void, any Error>) in
      Files.enqueue {
        continuation.resume(
          with: Result {
            try Files.createDirectories(directory)
            try SmallFile.replace(path, with: records.json.encodedSorted(), mode: 0o600)
          })
      }
    }
  }
}
