import KubeObject
import Testing

@testable import APIServer

@Suite("A replica that has just started")
struct StartingPointTests {
  @Test("It forbids nothing before it knows the objects of each resource that rules are made of")
  func rules() throws {
    let start = StartingPoint(rules: 2)
    start.learntRules()
    let error = try #require(start.insteadOfDenial)
    #expect(error.code == 503)
    #expect(error.details?.retryAfterSeconds == 1)
    start.learntRules()
    #expect(start.insteadOfDenial == nil)
  }

  @Test("It says of no path that it isn't there before it knows the definitions")
  func paths() throws {
    let start = StartingPoint(rules: 0)
    let error = try #require(throws: APIStatus.self) { try start.checkKnowsPaths() }
    #expect(error.code == 503)
    #expect(error.reason == "ServiceUnavailable")
    start.learntDefinitions()
    try start.checkKnowsPaths()
  }
}
