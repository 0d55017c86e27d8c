internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeSchema

/// Turns recorded events into writes of Events (core/v1), so that a loop doesn't fill the store.
///
/// The same event again raises a count. From the tenth on, those that differ only in their message are combined.
/// An object gets 25 events of a type at once, and then one in five minutes. The numbers are client-go's.
struct EventCorrelator: Sendable {
  struct Write: Sendable {
    var event: JSONValue
    /// The Event was written before. If it is gone, it is created again.
    var isRepeat: Bool

    var create: APIRequest { request(name: "", .create(event)) }

    var patch: APIRequest {
      var patch = JSONValue.object(JSONObject())
      for field in ["count", "lastTimestamp", "message"] { patch[field] = event[field] }
      return request(name: event.name, .patch(.merge, patch))
    }

    private func request(name: String, _ verb: APIRequest.Verb) -> APIRequest {
      var request = APIRequest(resource: .events, namespace: event.namespace, name: name, verb: verb)
      request.onlyMetadata = true
      return request
    }
  }

  private struct Origin: Hashable {
    var subject: RecordedEvent.Subject
    var source: String
    var type: EventType
  }

  private struct Series {
    var reason: String
    /// Nil for the series of combined events.
    var message: String?
    var name: String
    var count = 0
    var firstAt: Timestamp
    var lastAt: Timestamp
  }

  private struct History {
    var budget = Double(burst)
    var countedAt: Timestamp
    var series: [Series] = []
  }

  private static let burst = 25
  private static let secondsPerEvent = 300.0
  private static let maxSimilar = 10
  private static let similarSeconds: Int64 = 600
  private static let maxSeries = 32
  private static let generationSize = 2048
  private static let maxMessageBytes = 16 << 10
  /// The API server's limit for an Event with an `eventTime`.
  private static let maxNoteBytes = 1024

  /// When `recent` is full it becomes `older`, so the origins that were quiet longest are forgotten.
  private var recent: [Origin: History] = [:]
  private var older: [Origin: History] = [:]
  private var lastSuffix: UInt64 = 0

  /// Returns nil if the object has had too many events.
  mutating func write(_ event: RecordedEvent, at now: Timestamp) -> Write? {
    var origin = Origin(subject: event.subject, source: event.source, type: event.type)
    origin.subject.resourceVersion = ""
    if recent.count >= Self.generationSize { (older, recent) = (recent, [:]) }
    var history =
      recent.removeValue(forKey: origin) ?? older.removeValue(forKey: origin) ?? History(countedAt: now)
    defer { recent[origin] = history }
    let earned = Double(max(now.seconds - history.countedAt.seconds, 0)) / Self.secondsPerEvent
    (history.budget, history.countedAt) = (min(history.budget + earned, Double(Self.burst)), now)

    let message = String(decoding: event.message.utf8.prefix(Self.maxMessageBytes), as: UTF8.self)
    let index = seriesIndex(of: event, message, in: &history, at: now)
    // An event that is not written still counts, and shows in the next write.
    history.series[index].count += 1
    history.series[index].lastAt = now
    guard history.budget >= 1 else { return nil }
    history.budget -= 1
    let series = history.series[index]
    let text = series.message ?? "(combined from similar events): " + message
    let object = Self.object(event, series, event.instance.isEmpty ? text : Self.note(text))
    return Write(event: object, isRepeat: series.count > 1)
  }

  private static func note(_ message: String) -> String {
    guard message.utf8.count > maxNoteBytes else { return message }
    let ending = " ..."
    var note = String(decoding: message.utf8.prefix(maxNoteBytes - ending.utf8.count), as: UTF8.self)
    // A character that was cut has become a replacement character, which may be longer.
    if note.utf8.count + ending.utf8.count > maxNoteBytes { note.unicodeScalars.removeLast() }
    return note + ending
  }

  private mutating func seriesIndex(
    of event: RecordedEvent, _ message: String, in history: inout History, at now: Timestamp
  ) -> Int {
    if let same = history.series.firstIndex(where: { $0.reason == event.reason && $0.message == message }) {
      return same
    }
    let similar = history.series.indices.filter {
      history.series[$0].reason == event.reason
        && now.seconds - history.series[$0].lastAt.seconds <= Self.similarSeconds
    }
    if let combined = similar.first(where: { history.series[$0].message == nil }) { return combined }
    if history.series.count >= Self.maxSeries { history.series.removeFirst() }
    history.series.append(
      Series(
        reason: event.reason, message: similar.count + 1 >= Self.maxSimilar ? nil : message,
        name: name(for: event.subject, at: now), firstAt: now, lastAt: now))
    return history.series.count - 1
  }

  private mutating func name(for subject: RecordedEvent.Subject, at now: Timestamp) -> String {
    let nanoseconds = UInt64(clamping: now.seconds) &* 1_000_000_000 &+ UInt64(clamping: now.nanoseconds)
    // The events of one batch have the same time.
    lastSuffix = max(nanoseconds, lastSuffix &+ 1)
    let suffix = "." + String(lastSuffix, radix: 16)
    // An object's name can be too long for this, or have a colon, as those of roles do.
    let name = subject.key.name + suffix
    return NameRules.dnsSubdomain(name).isEmpty ? name : "event" + suffix
  }

  private static func object(_ event: RecordedEvent, _ series: Series, _ message: String) -> JSONValue {
    func fields(_ pairs: KeyValuePairs<String, String>) -> JSONValue {
      var object = JSONObject(minimumCapacity: pairs.count + 4)
      for (name, value) in pairs where !value.isEmpty { object.append(name, .string(value)) }
      return .object(object)
    }
    func reference(to subject: RecordedEvent.Subject) -> JSONValue {
      fields([
        "apiVersion": subject.apiVersion, "kind": subject.kind, "namespace": subject.key.namespace,
        "name": subject.key.name, "uid": subject.uid, "resourceVersion": subject.resourceVersion,
        "fieldPath": subject.fieldPath,
      ])
    }
    var object = fields([
      "apiVersion": "v1", "kind": "Event", "type": event.type.rawValue, "reason": event.reason,
      "message": message, "action": event.action, "firstTimestamp": series.firstAt.text,
      "lastTimestamp": series.lastAt.text, "reportingComponent": event.source,
      "reportingInstance": event.instance.isEmpty ? event.host : event.instance,
      "eventTime": event.instance.isEmpty ? "" : series.firstAt.microText,
    ])
    let namespace = event.subject.key.namespace
    var metadata = fields(["name": series.name, "namespace": namespace.isEmpty ? "default" : namespace])
    // As in client-go, a combined Event has none, since they describe only one of its events.
    if series.message != nil, !event.annotations.isEmpty {
      var annotations = JSONObject()
      for (name, value) in event.annotations.sorted(by: <) { annotations.append(name, .string(value)) }
      metadata["annotations"] = .object(annotations)
    }
    object["metadata"] = metadata
    object["involvedObject"] = reference(to: event.subject)
    if let related = event.related { object["related"] = reference(to: related) }
    object["source"] = fields(["component": event.source, "host": event.host])
    object["count"] = .integer(Int64(series.count))
    return object
  }
}
