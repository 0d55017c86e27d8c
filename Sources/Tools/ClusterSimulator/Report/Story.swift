internal import ControllerRuntime
internal import InMemoryCluster
internal import KubeObject
internal import KubeSchema

/// What happened in a run, for a person to read: faults, users' actions and every write but those of Leases.
final class Story {
  private enum Entry {
    case note(Duration, String)
    case write(RequestRecord, isDeposed: Bool)
  }

  private static let maxLines = 120

  /// A hash (FNV-1a) of all requests with their times, bodies and outcomes. Two runs of one seed have the same.
  private(set) var fingerprint: UInt64 = 0xCBF2_9CE4_8422_2325
  private var entries: [Entry] = []
  private var isClosed = false
  private unowned let cluster: InMemoryCluster
  private let echo: ((String) -> Void)?

  init(_ cluster: InMemoryCluster, echo: ((String) -> Void)?) {
    self.cluster = cluster
    self.echo = echo
  }

  func note(_ text: String) { add(.note(cluster.uptime, text)) }

  func record(_ record: RequestRecord, isDeposed: Bool) {
    mix(
      Array(
        "\(record.uptime.components) \(record.sender.process) \(record) \(record.failure?.code ?? 0)".utf8))
    mix(record.request.body?.encodedSorted() ?? [])
    if record.request.isWrite, !record.sender.process.isEmpty { add(.write(record, isDeposed: isDeposed)) }
  }

  /// Ends the story at the violation.
  func close() { isClosed = true }

  /// Returns the last lines, without the writes to objects whose names do not contain the subject.
  func lines(about subject: String) -> [String] {
    let relevant = entries.filter { entry in
      guard case .write(let record, _) = entry, !subject.isEmpty else { return true }
      return record.request.key.description.contains(subject)
    }
    return relevant.suffix(Self.maxLines).map(Self.line)
  }

  private func add(_ entry: Entry) {
    guard !isClosed else { return }
    entries.append(entry)
    echo?(Self.line(entry))
  }

  private func mix(_ bytes: [UInt8]) {
    var (hash, index) = (fingerprint, 0)
    while index < bytes.count {
      hash = (hash ^ UInt64(truncatingIfNeeded: bytes[index])) &* 0x100_0000_01B3
      index += 1
    }
    fingerprint = hash
  }

  private static func line(_ entry: Entry) -> String {
    switch entry {
    case .note(let time, let text): return "\(time.text) \(text)"
    case .write(let record, let isDeposed):
      let sender = [record.sender.process, isDeposed ? "(deposed)" : nil, record.sender.serviceAccount]
      let effects = record.changes.map(WriteSummary.text).joined(separator: "; ")
      let outcome =
        record.failure.map { "failed, \($0.message)" } ?? (effects.isEmpty ? "no change" : effects)
      return
        "\(record.uptime.text)   \(sender.compactMap { $0 }.joined(separator: " ")): \(record): \(outcome)"
        + (record.isResponseLost ? " (response lost)" : "")
    }
  }
}

extension Duration {
  /// For example `12.050s`.
  var text: String {
    let (seconds, attoseconds) = components
    return "\(seconds).\(String(1000 + attoseconds / 1_000_000_000_000_000).dropFirst())s"
  }
}
