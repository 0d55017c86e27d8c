internal import Host
internal import MetricTypes
internal import PKI
internal import Synchronization

/// kube-apiserver's `apiserver_envelope_encryption_*` metrics of KMS v2, for all providers of one server.
final class KMSMetrics: Sendable {
  enum Use: String {
    case read = "from_storage"
    case write = "to_storage"
    case status
  }

  private struct Series: Hashable {
    var use: Use
    var provider: String
    var keyID: String
  }

  private struct State {
    /// These two are by their labels.
    var calls: [String: Histogram] = [:]
    var invalidKeyIDs: [String: Int] = [:]
    var uses: [Series: (count: Int, last: Double)] = [:]
  }

  private static let prefix = "apiserver_envelope_encryption_"
  private static let bounds = (0..<20).map { UInt64(100_000) << UInt64($0) }
  /// Plugins and stored values choose the key IDs, so only the most recent series are kept.
  private static let maxSeries = 200

  private let serverHash: String
  private let state = Mutex(State())

  init(serverID: String) { serverHash = Self.hash(serverID) }

  private static func hash(_ text: String) -> String { "sha256:" + Hex.encode(SHA256.hash(Array(text.utf8))) }

  private static func label(_ provider: String) -> String {
    "provider_name=\"\(MetricText.escaped(provider))\""
  }

  func recordCall(_ method: String, to provider: String, code: String, nanoseconds: UInt64) {
    let labels = "grpc_status_code=\"\(code)\",method_name=\"\(method)\"," + Self.label(provider)
    state.withLock { state in
      let histogram = state.calls[labels] ?? Histogram(boundsInNanoseconds: Self.bounds)
      state.calls[labels] = histogram
      histogram.record(nanoseconds: nanoseconds)
    }
  }

  func record(_ use: Use, ofKeyID keyID: String, by provider: String) {
    let series = Series(use: use, provider: provider, keyID: keyID)
    let now = Double(Clocks.realtimeNanoseconds()) / 1e9
    state.withLock { state in
      if state.uses[series] == nil, state.uses.count >= Self.maxSeries,
        let oldest = state.uses.min(by: { $0.value.last < $1.value.last })?.key
      {
        state.uses[oldest] = nil
      }
      state.uses[series] = ((state.uses[series]?.count ?? 0) + 1, now)
    }
  }

  func recordInvalidKeyID(_ keyID: String, from provider: String) {
    let labels = "error=\"\(keyID.isEmpty ? "empty" : "too_long")\"," + Self.label(provider)
    state.withLock { $0.invalidKeyIDs[labels, default: 0] += 1 }
  }

  func write(cacheSizes: [(provider: String, size: Int)], into text: inout MetricText) {
    func family(_ name: String, _ kind: MetricText.Kind, _ help: String, _ samples: [(String, Double)]) {
      guard !samples.isEmpty else { return }
      text.family(Self.prefix + name, kind, help)
      for (labels, value) in samples.sorted(by: <) { text.sample(Self.prefix + name, labels, value) }
    }
    let state = state.withLock { $0 }
    let uses = state.uses.filter { $0.key.use != .status }
    family(
      "key_id_hash_total", .counter, "Values that were encrypted or decrypted, by key ID.",
      uses.map { (labels($0.key), Double($0.value.count)) })
    family(
      "key_id_hash_last_timestamp_seconds", .gauge, "When a key ID was last used.",
      uses.map { (labels($0.key), $0.value.last) })
    family(
      "key_id_hash_status_last_timestamp_seconds", .gauge, "When Status last returned a key ID.",
      state.uses.filter { $0.key.use == .status }.map { (labels($0.key), $0.value.last) })
    family(
      "invalid_key_id_from_status_total", .counter, "Responses to Status with an invalid key ID.",
      state.invalidKeyIDs.map { ($0.key, Double($0.value)) })
    family(
      "dek_source_cache_size", .gauge, "Decrypted seeds in memory.",
      cacheSizes.map { (Self.label($0.provider), Double($0.size)) })
    guard !state.calls.isEmpty else { return }
    let name = Self.prefix + "kms_operations_latency_seconds"
    text.family(name, .histogram, "Duration of calls to KMS plugins.")
    for (labels, histogram) in state.calls.sorted(by: { $0.key < $1.key }) {
      histogram.write(name, labels: labels, into: &text)
    }
  }

  private func labels(_ series: Series) -> String {
    "apiserver_id_hash=\"\(serverHash)\",key_id_hash=\"\(Self.hash(series.keyID))\","
      + Self.label(series.provider)
      + (series.use == .status ? "" : ",transformation_type=\"\(series.use.rawValue)\"")
  }
}
