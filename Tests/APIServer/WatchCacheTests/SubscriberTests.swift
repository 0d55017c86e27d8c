import KubeStorage
import TestSupport
import Testing

@testable import WatchCache

@Suite struct SubscriberTests {
  private let time = VirtualScheduler()

  /// A subscriber at revision 1.
  private func subscriber(
    isLive: Bool = true, label: String? = nil, _ configure: (inout CacheLimits) -> Void = { _ in }
  ) -> Subscriber {
    var limits = CacheLimits()
    configure(&limits)
    let subscriber = Subscriber(Selection(Things.scope(label: label)), after: 1, limits, isResuming: true)
    subscriber.advance(to: 1, isLive: isLive)
    return subscriber
  }

  private func offer(_ revisions: ClosedRange<Int64>, size: Int = 10, to subscriber: Subscriber) {
    let changes = revisions.map { Things.creation(at: $0, size: size) }
    subscriber.offer(changes, plain: .init(changes), upTo: revisions.upperBound)?.continuation.resume()
  }

  /// Takes all events, and returns the revisions of each turn and then the stage.
  private func drain(_ subscriber: Subscriber) -> String {
    switch subscriber.turn() {
    case .events(let events): "\(events.map(\.revision)) \(drain(subscriber))"
    case .initial: "initial"
    case .behind(let revision): "behind \(revision)"
    case .nothing: "idle"
    case .ended(let failure): failure.map { "\($0)" } ?? "cancelled"
    }
  }

  @Test(arguments: [(3, 1000), (1000, 30)], [nil, "x"])
  func `a full queue puts it behind, but an empty one takes any batch`(limit: (Int, Int), label: String?) {
    let subscriber = subscriber(label: label) { ($0.queuedEvents, $0.queuedBytes) = limit }
    offer(2...6, to: subscriber)
    #expect(drain(subscriber) == "[2, 3, 4, 5, 6] idle" && subscriber.catchUpPosition == nil)

    for revisions: ClosedRange<Int64> in [6...7, 3...4, 8...9, 10...10, 11...11] {
      offer(revisions, to: subscriber)
    }

    #expect(!subscriber.offerBookmark(11) && subscriber.catchUpPosition == nil)
    #expect(drain(subscriber) == "[7, 8, 9] behind 9" && subscriber.catchUpPosition == 9)
  }

  @Test(arguments: [true, false]) func `a turn ends with the event that reaches 64 KiB`(isLive: Bool) {
    let subscriber = subscriber(isLive: isLive)

    if isLive {
      offer(2...6, size: 32 << 10, to: subscriber)
    } else {
      subscriber.replay((2...6).map { .added(Things.object(at: $0, size: 32 << 10)) }, upTo: 7)
    }

    #expect(drain(subscriber) == "[2, 3] [4, 5] [6] " + (isLive ? "idle" : "behind 7"))
  }

  @Test(arguments: [(64 << 10, 1), (64 << 10 + 1, nil)] as [(Int, Int?)])
  func `an outlet gets no large event`(size: Int, count: Int?) {
    let subscriber = subscriber()
    #expect(subscriber.takeEvents() == nil)

    offer(2...3, size: size, to: subscriber)

    #expect(subscriber.takeEvents()?.count == count)
  }

  @Test func `changes that it does not select move it on without waking it`() {
    let subscriber = subscriber(label: "y")
    let waiting = time.start { await subscriber.wait() }

    offer(2...3, to: subscriber)

    #expect(waiting.isWaiting && [2, 3, 5, 4].map(subscriber.offerBookmark) == [false, true, true, false])
    #expect(!waiting.isWaiting && !time.start { await subscriber.wait() }.isWaiting)
    #expect(drain(subscriber) == "[3, 5] idle")
  }

  @Test(arguments: [true, false])
  func `a failure comes after the queue and a cancellation at once, and both are final`(isCancelled: Bool) {
    let subscriber = subscriber()
    offer(2...2, to: subscriber)
    if isCancelled { subscriber.cancel() } else { subscriber.fail(.stopped) }

    subscriber.fail(.tooSlow)
    subscriber.resume(.init(reader: SnapshotReader(Snapshot(), subscriber.selection), endsWithBookmark: true))
    subscriber.expectReplay()
    subscriber.replay([], upTo: 3)
    subscriber.advance(to: 4, isLive: true)
    offer(5...5, to: subscriber)

    #expect(drain(subscriber) == (isCancelled ? "cancelled" : "[2] stopped"))
  }

  @Test func `catching up is reported once`() {
    let subscriber = Subscriber(Things.selection(), after: 5, CacheLimits(), reportsCatchUp: true)

    for revision in Int64(4)...7 { subscriber.advance(to: revision, isLive: revision > 5) }

    #expect(drain(subscriber) == "[6] idle")
  }

  @Test func `the window leaves behind neither a live subscriber nor one that resumes`() {
    let subscribers = [subscriber(), subscriber(isLive: false), subscriber { $0.queuedEvents = 1 }]
    for revision in Int64(2)...3 { offer(revision...revision, to: subscribers[2]) }

    for subscriber in subscribers { subscriber.failIfLeftBehind(3) }

    #expect(subscribers.map(drain) == ["idle", "behind 1", "[2] tooSlow"])
  }
}
