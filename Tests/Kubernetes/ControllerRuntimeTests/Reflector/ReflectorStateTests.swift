import KubeObject
import Testing

@testable import ControllerRuntime
@testable import KubeClient

private let start = ContinuousClock.now

private func object(_ name: String, _ version: Int) -> JSONValue {
  ["metadata": ["name": .string(name), "resourceVersion": .string(String(version))]]
}

private func bookmark(_ version: Int, endsInitial: Bool = false) -> WatchEvent {
  var object = object("", version)
  if endsInitial { object.set("metadata", "annotations", "k8s.io/initial-events-end", to: "true") }
  return WatchEvent(.bookmark, object)
}

extension ReflectorState.Step {
  fileprivate var watch: ListOptions? { if case .watch(let options) = next { options } else { nil } }
  fileprivate var list: ListOptions? { if case .list(let options) = next { options } else { nil } }
  fileprivate var pause: Duration? { if case .pause(let duration) = next { duration } else { nil } }
}

@Suite struct ReflectorStateTests {
  /// One that is in step at version 20 with the object "a".
  private func inStep() -> ReflectorState {
    var core = ReflectorState(seed: 1)
    _ = core.begin()
    _ = core.opened(start)
    _ = core.received(WatchEvent(.added, object("a", 10)))
    _ = core.received(bookmark(20, endsInitial: true))
    return core
  }

  @Test(
    "given a server with WatchList, when the bookmark comes, then the store is replaced once, and follows")
  func watchList() {
    var core = ReflectorState(ListOptions(labelSelector: "a=b"), seed: 1)
    let first = core.begin().watch
    #expect(first?.sendsInitialEvents == true && first?.allowsBookmarks == true)
    #expect(first?.resourceVersionMatch == "NotOlderThan" && first?.resourceVersion == "")
    #expect(first?.labelSelector == "a=b" && (300...600).contains(first?.timeoutSeconds ?? 0))
    #expect(core.opened(start).next == .read)
    #expect(core.received(WatchEvent(.added, object("a", 10))).change == nil)
    #expect(core.received(WatchEvent(.added, object("b", 5))).change == nil)
    #expect(core.received(WatchEvent(.deleted, object("b", 12))).change == nil)
    #expect(core.received(bookmark(15)).change == nil)
    #expect(core.received(bookmark(20, endsInitial: true)).change == .replace([object("a", 10)]))
    #expect(core.received(WatchEvent(.modified, object("a", 21))).change == .put(object("a", 21)))
    #expect(core.received(WatchEvent(.deleted, object("a", 22))).change == .remove(object("a", 22)))
  }

  @Test("given a server without it, when it refuses, then pages are listed and watched from their version")
  func fallback() {
    var core = ReflectorState(pageSize: 2, seed: 1)
    _ = core.begin()
    let step = core.ended(APIStatus(code: 422, reason: "Invalid", message: ""), start)
    #expect(step.list?.resourceVersion == "0" && step.list?.limit == 2)
    let more = core.listed(ObjectList(items: [object("a", 1)], resourceVersion: "7", continuation: "next"))
    #expect(more.change == nil && more.list?.continuation == "next" && more.list?.resourceVersion == nil)
    let last = core.listed(ObjectList(items: [object("b", 2)], resourceVersion: "7"))
    #expect(last.change == .replace([object("a", 1), object("b", 2)]))
    #expect(last.watch?.resourceVersion == "7" && last.watch?.sendsInitialEvents == false)
  }

  @Test("given pages, when their moment is over, then all is listed at once")
  func expiredPages() {
    var core = ReflectorState(pageSize: 2, seed: 1)
    _ = core.begin()
    _ = core.ended(APIStatus(code: 422, reason: "Invalid", message: ""), start)
    _ = core.listed(ObjectList(items: [object("a", 1)], resourceVersion: "7", continuation: "next"))
    let again = core.ended(.expired(""), start)
    #expect(again.list?.limit == 0 && again.list?.continuation == "")
    let all = core.listed(ObjectList(items: [object("c", 9)], resourceVersion: "9"))
    #expect(all.change == .replace([object("c", 9)]))
  }

  @Test("given a broken connection, when it had served, then the watch goes on at once from where it was")
  func resumption() {
    var core = inStep()
    _ = core.received(WatchEvent(.modified, object("a", 25)))
    _ = core.received(bookmark(30))
    let step = core.ended(.brokenWatch(""), start + .seconds(5))
    #expect(step.watch?.resourceVersion == "30" && step.watch?.sendsInitialEvents == false)
    _ = core.opened(start + .seconds(5))
    #expect(core.received(WatchEvent(.modified, object("a", 25))).change == nil, "told already")
    #expect(core.received(WatchEvent(.modified, object("a", 31))).change == .put(object("a", 31)))
    // A server that takes watches and drops them isn't asked in a loop.
    _ = core.ended(nil, start + .seconds(10))
    _ = core.opened(start + .seconds(10))
    let barren = core.ended(nil, start + .milliseconds(10_100))
    #expect((barren.pause ?? .zero) >= .milliseconds(800))
    #expect(core.paused().watch?.resourceVersion == "31")
  }

  @Test(
    "given a version that is no longer kept, then all is asked for again, first as new as known, then the newest"
  )
  func expiry() {
    var core = inStep()
    let step = core.ended(.expired(""), start + .seconds(5))
    #expect(step.pause != nil)
    let again = core.paused().watch
    #expect(again?.sendsInitialEvents == true && again?.resourceVersion == "20")
    let newest = core.ended(.expired(""), start + .seconds(6)).watch
    #expect(newest?.sendsInitialEvents == true && newest?.resourceVersion == "")
    #expect(core.ended(.expired(""), start + .seconds(6)).pause != nil)
  }

  @Test("given an overloaded server, when it refuses a watch, then pauses grow, and the store is kept")
  func overload() {
    var core = inStep()
    var now = start + .seconds(5)
    _ = core.ended(nil, now)
    var pauses: [Duration] = []
    for _ in 0..<8 {
      let step = core.ended(.tooManyRequests("", retryAfter: 1), now)
      pauses.append(step.pause ?? .zero)
      now += pauses.last ?? .zero
      #expect(core.paused().watch?.resourceVersion == "20")
    }
    #expect(pauses[0] < .seconds(2) && pauses[7] >= .seconds(30) && pauses[7] <= .seconds(60))
  }
}
