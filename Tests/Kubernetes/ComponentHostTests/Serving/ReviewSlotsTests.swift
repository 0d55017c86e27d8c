import MetricTypes
import Testing

@testable import ComponentHost

@Suite struct ReviewSlotsTests {
  private let slots = ReviewSlots()

  private func fillWithBadTokens() {
    for index in 0..<ReviewSlots.maxReviews { #expect(slots.enter(token: "bad-\(index)") != nil) }
  }

  @Test func `bad tokens do not keep out one that was allowed`() {
    slots.record(token: "prometheus", isAllowed: true)

    fillWithBadTokens()

    #expect(slots.enter(token: "another") == nil)
    #expect(slots.enter(token: "prometheus") != nil)
  }

  @Test func `an allowed token has a limit too, and a slot serves again`() throws {
    slots.record(token: "prometheus", isAllowed: true)
    let taken = (0...ReviewSlots.maxReviews).compactMap { _ in slots.enter(token: "prometheus") }
    try #require(taken.count == ReviewSlots.maxReviews)

    taken[0].leave()

    #expect(slots.enter(token: "prometheus") != nil)
  }

  @Test func `a token loses its place when it is refused, or is the oldest of too many`() {
    for index in 0...ReviewSlots.maxKnownTokens { slots.record(token: "good-\(index)", isAllowed: true) }
    slots.record(token: "good-1", isAllowed: false)

    fillWithBadTokens()

    #expect((0...2).map { slots.enter(token: "good-\($0)") != nil } == [false, false, true])
  }
}
