import RaftSearch
import Testing

/// One at a time, because each search holds all its states in memory.
@Suite(.serialized) struct SmallWorldTests {
  @Test func `some world requires each coverage point`() {
    #expect(Set(CoveragePoint.allCases).subtracting(SmallWorld.all.flatMap(\.coverage)) == [])
  }

  @Test(arguments: SmallWorld.all.map(\.name))
  func `no run breaks a rule`(name: String) throws {
    let world = try #require(SmallWorld.all.first { $0.name == name })
    let search = Search(world)

    try search.run()

    #expect(world.coverage.subtracting(search.coverage) == [])
  }
}
