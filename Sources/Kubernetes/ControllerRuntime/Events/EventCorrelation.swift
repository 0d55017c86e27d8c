internal import KubeClient
package import KubeObject

/// What is to be told of an object.
package struct EventNote: Sendable {
  /// An ObjectReference.
  package var object: JSONValue
  /// Normal or Warning.
  package var type: String
  /// One word, CamelCase.
  package var reason: String
  package var message: String

  package init(_ object: JSONValue, type: String = "Normal", reason: String, message: String) {
    self.object = object
    self.type = type
    self.reason = reason
    self.message = message
  }
}

/// Makes Events (core/v1) of notes, so that a loop doesn't fill the store: the same note again raises a
/// count; from the tenth on those that differ in their message alone are told as one; and an object has 25 at
/// once, then one in five minutes. client-go's numbers.
package struct EventCorrelation: Sendable {
  package enum Write: Sendable, Equatable {
    case create(JSONValue)
    /// A merge patch of the event that was created before; where that is gone, the whole is created instead.
    case patch(name: String, JSONValue, whole: JSONValue)
  }

  private struct Similar {
    var messages: Set<ExactText> = []
    var lastAt: Int64
  }

  private static let similarAtMost = 10
  private static let similarSeconds: Int64 = 600
  private static let remembered = 4096

  private let component: String
  private let host: String
  private var recorded: [ExactText: JSONValue] = [:]
  private var similar: [ExactText: Similar] = [:]
  private var budgets: [ExactText: TokenBucket] = [:]

  package init(component: String, host: String = "") {
    self.component = component
    self.host = host
  }

  /// nil: the object has had too many.
  package mutating func write(
    _ note: EventNote, _ clock: Timestamp, _ now: ContinuousClock.Instant
  ) -> Write? {
    forgetSome()
    let about = ["kind", "namespace", "name", "uid", "apiVersion", "fieldPath"]
      .map { note.object[$0]?.string ?? "" }.joined(separator: "\u{0}")
    let group = ExactText([about, note.type, note.reason].joined(separator: "\u{0}"))
    let message = combine(note.message, group, clock)
    guard budgets[ExactText(about), default: TokenBucket(rate: 1.0 / 300, burst: 25)].take(now) else {
      return nil
    }
    // Those that are told as one have the group for their key, whatever they say.
    let isCombined = message != note.message
    let key = isCombined ? group : ExactText(group.text + "\u{0}" + message)
    let time = JSONValue.string(clock.text)
    if var event = recorded[key] {
      let count = (event["count"]?.int ?? 1) &+ 1
      let patch: JSONValue = [
        "count": .number(JSONNumber(count)), "lastTimestamp": time, "message": .string(message),
      ]
      for (name, value) in patch.object ?? JSONObject() { event[name] = value }
      recorded[key] = event
      return .patch(name: event.name, patch, whole: event)
    }
    let event = event(note, message, clock)
    recorded[key] = event
    return .create(event)
  }

  private func event(_ note: EventNote, _ message: String, _ clock: Timestamp) -> JSONValue {
    let space = note.object["namespace"]?.string ?? ""
    let (nanoseconds, _) = clock.seconds.multipliedReportingOverflow(by: 1_000_000_000)
    let suffix = String(UInt64(bitPattern: nanoseconds &+ Int64(clock.nanoseconds)), radix: 16)
    var name = "\(note.object["name"]?.string ?? "").\(suffix)"
    // An object's name can be too long for this, or have a colon, as those of roles do.
    if !NameRules.dnsSubdomain(name).isEmpty { name = "\(note.object["uid"]?.string ?? "event").\(suffix)" }
    let time = JSONValue.string(clock.text)
    var source: JSONValue = ["component": .string(component)]
    if !host.isEmpty { source["host"] = .string(host) }
    return [
      "apiVersion": "v1", "kind": "Event",
      "metadata": [
        "name": .string(name),
        "namespace": .string(space.isEmpty ? "default" : space),
      ],
      "involvedObject": note.object, "type": .string(note.type), "reason": .string(note.reason),
      "message": .string(message), "source": source, "firstTimestamp": time, "lastTimestamp": time,
      "count": 1,
      "reportingComponent": .string(component), "reportingInstance": .string(host),
    ]
  }

  private mutating func combine(_ message: String, _ group: ExactText, _ clock: Timestamp) -> String {
    var known = similar[group] ?? Similar(lastAt: clock.seconds)
    if clock.seconds - known.lastAt > Self.similarSeconds { known = Similar(lastAt: clock.seconds) }
    known.lastAt = clock.seconds
    known.messages.insert(ExactText(message))
    let isCombined = known.messages.count >= Self.similarAtMost
    if isCombined { known.messages.remove(ExactText(message)) }
    similar[group] = known
    return isCombined ? "(combined from similar events): " + message : message
  }

  /// Which ones doesn't matter: a note that is forgotten makes a new Event.
  private mutating func forgetSome() {
    if recorded.count > Self.remembered { recorded = [:] }
    if similar.count > Self.remembered { similar = [:] }
    if budgets.count > Self.remembered { budgets = [:] }
  }
}
