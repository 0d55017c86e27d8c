import Testing

@testable import Images

@Suite struct ImportPlanTests {
  @Test func `archives with unknown names come first, and only they hold back all containers`() {
    let plan = ImportPlan([
      ("a", .missingImages(["web"])), ("b", .unknownNames), ("c", .missingImages(["db"])),
      ("d", .unknownNames),
    ])

    #expect(plan.steps.map(\.path) == ["b", "d", "a", "c"])
    #expect(
      plan.steps.map(\.pendingImages) == [["*", "web", "db"], ["*", "web", "db"], ["web", "db"], ["db"]])
  }

  @Test func `an unchanged archive stays behind one that may replace its image`() {
    let plan = ImportPlan([("a", .missingImages(["web"])), ("b", .skipped)])

    #expect(plan.steps.map(\.path) == ["a", "b"])
    #expect(plan.steps.map(\.pendingImages) == [["web"], ["*"]])
  }
}
