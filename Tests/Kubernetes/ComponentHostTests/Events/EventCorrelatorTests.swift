import ControllerRuntime
import KubeObject
import Testing

@testable import ComponentHost

@Suite struct EventCorrelatorTests {
  private let now = Timestamp(seconds: 1_800_000_000)

  private func event(_ message: String, name: String = "web", reason: String = "Scaled") -> RecordedEvent {
    let subject = RecordedEvent.Subject(apiVersion: "v1", kind: "Node", key: ObjectKey(name: name), uid: "u")
    return RecordedEvent(subject, .normal, reason: reason, message: message, source: "test")
  }

  @Test func `the same event again raises the count`() {
    var correlator = EventCorrelator()

    let first = correlator.write(event("up"), at: now)
    let second = correlator.write(event("up"), at: now.adding(seconds: 5))

    #expect(first?.isRepeat == false && second?.isRepeat == true)
    #expect(second?.patch.key == ObjectKey(namespace: "default", name: first?.event.name ?? ""))
    #expect(second?.patch.body?["count"] == 2)
    #expect(second?.event["firstTimestamp"] == first?.event["firstTimestamp"])
  }

  @Test func `an Event has the annotations of its event, also empty ones`() {
    var (correlator, annotated) = (EventCorrelator(), event("up"))
    annotated.annotations = ["a": "1", "b": ""]

    let write = correlator.write(annotated, at: now)

    #expect(write?.event.at("metadata", "annotations") == ["a": "1", "b": ""])
  }

  @Test(arguments: ["x", "€"])
  func `the message of an Event with an eventTime is cut to what the API server accepts`(letter: String) {
    var (correlator, long) = (EventCorrelator(), event("a" + String(repeating: letter, count: 2000)))
    long.instance = "test-host"

    let written = correlator.write(long, at: now)?.event

    let message = written?.string(at: "message") ?? ""
    #expect(written?.string(at: "eventTime") == now.microText)
    #expect(message.hasSuffix(letter + " ...") && (1020...1024).contains(message.utf8.count))
  }

  @Test func `from the tenth on similar events are combined`() {
    var correlator = EventCorrelator()

    let writes = (1...12).compactMap { correlator.write(event("step \($0)"), at: now) }

    #expect(Set(writes.map(\.event.name)).count == 10)
    #expect(writes.last?.event["message"] == "(combined from similar events): step 12")
    #expect(writes.last?.event["count"] == 3)
  }

  @Test func `an object gets 25 events at once, and then one in five minutes`() {
    var correlator = EventCorrelator()

    let burst = (1...30).compactMap { _ in correlator.write(event("again"), at: now) }
    let later = (1...2).compactMap { _ in correlator.write(event("again"), at: now.adding(seconds: 300)) }

    #expect(burst.count == 25)
    #expect(later.map { $0.event["count"] } == [31])
    #expect(correlator.write(event("again", name: "other"), at: now) != nil)
  }

  @Test func `an Event has a valid name whatever its object is called`() throws {
    var correlator = EventCorrelator()

    let write = correlator.write(event("up", name: "system:role"), at: now)

    #expect(NameRules.dnsSubdomain(try #require(write).event.name) == [])
  }
}
