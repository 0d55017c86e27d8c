import PlantedBugs
import RaftSearch

#if canImport(Glibc)
  import Glibc
#else
  import Musl
#endif

private let usage = """
  raft-search [--deep] [--plant BUG] [WORLD...]
      Search these small worlds of Raft (default: all), and print the trail to the first violation.
  raft-search --planted
      Plant each of Raft's safety bugs in turn, and fail unless each is found.
  Worlds: \(SmallWorld.all.map(\.name).joined(separator: " "))
  """

/// The other planted bugs are outside Raft, or only delay it.
private let safetyBugs: [PlantedBug] = [
  .commitsOldTermByCounting, .votesTwice, .votesForShorterLog, .votesBeforeDurable,
  .acknowledgesBeforeDurable,
  .campaignsBeforeDurable, .readsWithoutQuorum, .readsBeforeOwnCommit, .readsOwnCommitAtFollower,
  .commitsBeyondAgreement, .keepsConflictingSuffix, .learnerCountsInQuorum,
]

/// The program has one thread. Its signal handler reads this when one of Raft's own assertions traps.
private enum Running {
  nonisolated(unsafe) static var search: Search?
}

private func report(_ text: String) {
  print(text)
  fflush(nil)
}

private func fail(_ text: String, status: Int32 = 1) -> Never {
  report(text)
  _exit(status)
}

private func search(_ world: SmallWorld) throws(Search.Failure) -> Search {
  let search = Search(world)
  Running.search = search
  try search.run()
  return search
}

private func check(_ world: SmallWorld) {
  report("\(world.name): \(world.bounds)")
  let start = clock()
  do {
    let result = try search(world)
    let milliseconds = (clock() - start) / 1000
    report(
      "  \(result.states) states, of \(result.memberStates) states of members, in \(milliseconds) ms of CPU")
    report(
      "  reached: \(CoveragePoint.allCases.filter(result.coverage.contains).map { "\($0)" }.joined(separator: " "))"
    )
    let missed = world.coverage.subtracting(result.coverage)
    if !missed.isEmpty { fail("no run has reached \(missed)") }
  } catch {
    fail("\(error)")
  }
}

private func find(_ bug: PlantedBug) {
  Planted.plant(bug)
  for world in SmallWorld.all {
    do { _ = try search(world) } catch {
      return report("\(bug.rawValue), in \(world.name): \(error.violation)")
    }
  }
  fail("\(bug.rawValue) was not found")
}

for trap in [SIGILL, SIGTRAP] {
  signal(trap) { _ in fail("\(Running.search?.trail ?? "")\nthe last step has failed an assertion") }
}

var arguments = CommandLine.arguments.dropFirst()
var worlds: [SmallWorld] = []
var isDeep = false
while let argument = arguments.popFirst() {
  switch argument {
  case "--help": fail(usage, status: 0)
  case "--deep": isDeep = true
  case "--planted":
    for bug in safetyBugs { find(bug) }
    exit(0)
  case "--plant":
    guard let bug = arguments.popFirst().flatMap(PlantedBug.init) else {
      fail("raft-search: --plant requires the name of a planted bug", status: 2)
    }
    Planted.plant(bug)
  default:
    guard let world = SmallWorld.all.first(where: { $0.name == argument }) else {
      fail("raft-search: unknown world or option \(argument)\n\(usage)", status: 2)
    }
    worlds.append(world)
  }
}
for world in worlds.isEmpty ? SmallWorld.all : worlds { check(isDeep ? world.deepened : world) }
