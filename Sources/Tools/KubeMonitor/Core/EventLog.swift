internal import KubeObject
internal import KubeTypes

struct EventRecord: Sendable {
  let uid: String
  var event: KubeView.Event

  init(_ source: Event) {
    let object = source.involvedObject
    uid = source.uid.cut(to: TextLimit.word)
    event = KubeView.Event(
      time: Self.time(of: source), type: source.type.cut(to: TextLimit.word),
      reason: source.reason.cut(to: TextLimit.word), namespace: object.namespace.cut(to: TextLimit.word),
      object: object.kind.cut(to: TextLimit.word) + "/" + object.name.cut(to: TextLimit.name),
      message: source.message.cut(to: TextLimit.message), count: max(source.series?.count ?? source.count, 1))
  }

  /// When it last happened. The two Event APIs keep that in different fields.
  static func time(of event: Event) -> Int64 {
    let reported: Timestamp? = event.series?.lastObservedTime ?? event.lastTimestamp ?? event.eventTime
    return (reported ?? event.metadata.creationTimestamp)?.milliseconds ?? 0
  }
}

/// The most recent Events, newest first.
struct EventLog: Sendable {
  private var records: [EventRecord] = []

  var events: [KubeView.Event] { records.map(\.event) }

  mutating func add(_ record: EventRecord, at now: Int64) {
    var record = record
    // An Event that is dated in the future would otherwise stay on top.
    record.event.time = min(record.event.time, now)
    records.removeAll { $0.uid == record.uid }
    records.insert(record, at: records.firstIndex { $0.event.time <= record.event.time } ?? records.count)
    if records.count > KubeView.maxEvents { records.removeLast() }
  }
}
