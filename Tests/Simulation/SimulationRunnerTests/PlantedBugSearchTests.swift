import Glibc
import Host
import Testing

@testable import SimulationRunner

@Suite("Planted bug search")
struct PlantedBugSearchTests {
  @Test("given the report of a run without violations, then its seed count is read and nothing was found")
  func notFound() {
    let text = SimulationReport().text

    #expect(PlantedBugSearch.count(text) == "0")
    #expect(PlantedBugSearch.finder(text, .code(0)) == nil)
  }

  @Test("given a violation or a trap, then the invariant or the trap's message is named")
  func found() {
    #expect(PlantedBugSearch.finder("seed 7: log matching: entry 3 differs\n", .code(1)) == "log matching")
    #expect(
      PlantedBugSearch.finder("Log.swift:9: Precondition failed: gap in the log\n", .signal(SIGILL))
        == "trap: gap in the log")
  }
}
