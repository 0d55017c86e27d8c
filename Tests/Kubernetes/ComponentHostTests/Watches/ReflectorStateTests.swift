import ControllerRuntime
import KubeClient
import KubeObject
import Testing

@testable import ComponentHost

@Suite struct ReflectorStateTests {
  private let outage = APIStatus.notSent("connection refused")

  private func names(_ updates: [WatchUpdate]?) -> [String]? {
    updates?.map { String("\($0)".prefix { $0 != "(" }) }
  }

  private func watching() -> ReflectorState {
    var state = ReflectorState(seed: 1)
    _ = state.nextStep(at: .zero)
    _ = state.listed(at: "10")
    _ = state.nextStep(at: .zero)
    _ = state.watchOpened(catchesUp: false)
    return state
  }

  @Test func `a broken watch resumes at once from its last version, and skips what is repeated`() {
    var state = watching()
    _ = state.advance(to: "12")

    #expect(names(state.failed(outage)) == ["disconnected"])
    #expect(state.pause(after: outage, at: .seconds(5)) == .zero)
    #expect(state.nextStep(at: .seconds(5)) == .watch(from: "12", catchesUp: false))
    #expect(names(state.watchOpened(catchesUp: false)) == ["connected"])
    #expect(state.advance(to: "11") == false)
  }

  @Test func `an outage is reported once, and its end is noticed within a second`() {
    var state = watching()
    _ = state.failed(outage)

    let pauses = (0..<20).map { _ in state.pause(after: outage, at: .seconds(5)) }

    #expect(names(state.failed(outage)) == [])
    #expect(pauses.allSatisfy { $0 <= .seconds(1) })
    #expect(pauses[19] >= .milliseconds(500))
  }

  @Test func `a refusal that follows an outage is reported once`() {
    var state = watching()
    let refusal = APIStatus(code: 403, reason: "Forbidden", message: "no right")

    let reports = [outage, outage, refusal, refusal, outage].map { state.failed($0).count }

    #expect(reports == [1, 0, 1, 0, 1])
  }

  @Test func `a watch that has worked since the last outage is reopened at once`() {
    var state = watching()

    for now in (1...10).map({ Duration.seconds($0 * 5) }) {
      _ = state.failed(outage)
      #expect(state.pause(after: outage, at: now) == .zero)
      _ = state.nextStep(at: now)
      _ = state.watchOpened(catchesUp: false)
    }
  }

  @Test func `an expired version is followed by a list`() {
    var state = watching()

    _ = state.pause(after: .expired("too old"), at: .seconds(5))

    #expect(state.nextStep(at: .seconds(5)) == .list)
  }

  @Test func `a list answers only the barriers from before it began`() {
    var state = ReflectorState(seed: 1)
    state.requestBarrier()
    _ = state.nextStep(at: .zero)
    state.requestBarrier()

    #expect(names(state.listed(at: "10")) == ["synchronized"])
    #expect(state.nextStep(at: .zero) == .watch(from: "10", catchesUp: true))
    _ = state.watchOpened(catchesUp: true)
    #expect(names(state.bookmark(at: "11")) == ["bookmark", "synchronized"])
    #expect(names(state.bookmark(at: "12")) == ["bookmark"])
  }

  @Test func `a server that cannot catch up is relisted, at most once a second`() {
    var state = watching()
    state.requestBarrier()
    _ = state.nextStep(at: .seconds(5))

    #expect(names(state.watchOpened(catchesUp: false)) == nil)
    #expect(state.nextStep(at: .seconds(5)) == .list)
    #expect(names(state.listed(at: "20")) == ["synchronized"])
    state.requestBarrier()
    #expect(state.pause(after: nil, at: .milliseconds(5250)) == .milliseconds(750))
  }
}
