import Catalog
import KubeObject
import Testing

@testable import APIServer

@Suite struct HandlerTableTests {
  private let table = HandlerTable(emptyState())

  private static func emptyState() -> HandlerTable.State {
    HandlerTable.State(catalog: ServedCatalog(builtIn: [], custom: []), handlers: [])
  }

  @Test func `a waiter passes over other states, and returns with the one that it wants`() async throws {
    let wanted = Self.emptyState()
    let (looks, sink) = AsyncStream<Void>.makeStream()
    async let found = table.first { state -> Bool? in
      sink.yield()
      return state === wanted ? true : nil
    }

    var look = looks.makeAsyncIterator()
    await look.next()
    table.replace(Self.emptyState())
    await look.next()
    table.replace(wanted)

    #expect(await found == true)
  }

  @Test func `the CRD is read ever more rarely while its handler is missing`() async throws {
    var reads = 0

    let found = try await table.wait(
      upTo: .milliseconds(700), for: { _ in Bool?.none }, check: { reads += 1 })

    #expect(found == nil && (1...4).contains(reads))
  }

  @Test func `a CRD that is deleted during the wait ends it, although the table stays`() async {
    var reads = 0

    await #expect(throws: APIStatus.self) {
      try await table.wait(upTo: .seconds(600)) { _ in
        Bool?.none
      } check: { () throws(APIStatus) in
        reads += 1
        if reads == 2 { throw .noSuchPath }
      }
    }
  }
}
