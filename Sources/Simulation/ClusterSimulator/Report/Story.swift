internal import Checkers
internal import ControllerRuntime
internal import InMemoryCluster
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import Kubelet
internal import VolumeManager

/// What happened in a run, for a person to read: faults, users' actions, every write but those of Leases, and the
/// runtime calls that change something or fail.
final class Story {
  private enum Entry {
    case note(Duration, String)
    case write(RequestRecord, isDeposed: Bool)
    case call(Duration, node: String, RuntimeCall, outcome: String)
  }

  private static let maxLines = 120

  /// A hash (FNV-1a) of all requests with their times, bodies and outcomes. Two runs of one seed have the same.
  private(set) var fingerprint: UInt64 = 0xCBF2_9CE4_8422_2325
  private var entries: [Entry] = []
  private var isClosed = false
  private unowned let cluster: InMemoryCluster
  let echo: ((String) -> Void)?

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

  func record(_ event: MachineEvent, on node: String) {
    switch event {
    case .performed(let call, _) where call.operation.changesState:
      add(.call(cluster.uptime, node: node, call, outcome: "reaches the runtime"))
    case .finished(let result):
      if let error = result.error {
        add(.call(cluster.uptime, node: node, result.call, outcome: "failed, \(error)"))
      }
    case .driverActed(let call, _):
      note("\(node): the driver does \(call.action.name) of \(call.record.name)")
    default: break
    }
  }

  /// Only the fingerprint keeps it, because it is no part of the cluster's story.
  func record(_ history: APIHistory) {
    let events = history.watches.flatMap(\.events)
    for number in history.operations.map(\.returned) + events.flatMap({ [$0.received, $0.object.revision] }) {
      mix(withUnsafeBytes(of: number.littleEndian) { Array($0) })
    }
  }

  /// Ends the story at the violation.
  func close() { isClosed = true }

  /// Returns the last lines, without the writes and calls about objects whose names do not contain the subject.
  func lines(about subject: String) -> [String] {
    let relevant = entries.filter { entry in
      switch entry {
      case .write(let record, _): subject.isEmpty || record.request.key.description.contains(subject)
      case .call(_, _, let call, _): !subject.isEmpty && call.pod.name.contains(subject)
      case .note: true
      }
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
    case .call(let time, let node, let call, let outcome):
      let operation = Mirror(reflecting: call.operation).children.first?.label ?? "\(call.operation)"
      let target = call.pod.name + (call.container.isEmpty ? "" : "/" + call.container)
      return "\(time.text)   \(node): \(operation) \(target): \(outcome)"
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
