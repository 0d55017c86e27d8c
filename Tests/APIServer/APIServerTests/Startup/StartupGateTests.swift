import KubeObject
import Testing

@testable import APIServer

@Suite("An API server that has just started")
struct StartupGateTests {
  @Test("It forbids nothing before it knows the objects of each resource that rules are made of")
  func rules() throws {
    let start = StartupGate(authorizationResources: 2)
    start.markAuthorizationResourceSynced()
    let error = try #require(start.insteadOfDenial)
    #expect(error.code == 503)
    #expect(error.details?.retryAfterSeconds == 1)
    start.markAuthorizationResourceSynced()
    #expect(start.insteadOfDenial == nil)
  }

  @Test("It says of no path that it isn't there before it knows the CRDs")
  func paths() throws {
    let start = StartupGate(authorizationResources: 0)
    let error = try #require(throws: APIStatus.self) { try start.checkKnowsPaths() }
    #expect(error.code == 503)
    #expect(error.reason == "ServiceUnavailable")
    start.markCRDsSynced()
    try start.checkKnowsPaths()
  }
}
