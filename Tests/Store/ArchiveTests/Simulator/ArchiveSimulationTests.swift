import Glibc
import Testing

@Suite struct ArchiveSimulationTests {
  private func setting(_ name: String) -> UInt64? { getenv(name).flatMap { UInt64(String(cString: $0)) } }

  /// `ARCHIVE_SEEDS=1 ARCHIVE_FIRST_SEED=N` replays one, and lists the archive if it fails.
  @Test func `every restore is right or refused, and retention keeps its promise`() {
    let (first, count) = (setting("ARCHIVE_FIRST_SEED") ?? 1, setting("ARCHIVE_SEEDS") ?? 60)
    var reached: Set<ArchiveSimulation.Coverage> = []

    for seed in first..<first + count {
      let simulation = ArchiveSimulation(seed: seed)
      do { try simulation.run() } catch {
        let faults = simulation.faults.map { "\($0)" }.joined(separator: ", ")
        Issue.record("seed \(seed) (\(faults)) at \(simulation.now): \(error)")
        if count == 1 { print(simulation.bucket.listing) }
      }
      reached.formUnion(simulation.reached)
    }

    if count >= 60 { #expect(reached == Set(ArchiveSimulation.Coverage.allCases)) }
  }

  @Test func `a moment is found in a segment whose date and neighbors are from a wrong clock`() throws {
    try ArchiveSimulation(seed: 701_696_800_150).run()
  }

  @Test func `the active archiver leaves a timeline that its predecessor has abandoned`() throws {
    try ArchiveSimulation(seed: 702_700_002_330).run()
  }

  @Test func `a step back between two distant marks restores no later write`() throws {
    try ArchiveSimulation(seed: 702_700_003_041).run()
  }

  @Test func `a revision that a full backup dates is not taken from another history`() throws {
    try ArchiveSimulation(seed: 702_700_003_521).run()
  }

  @Test func `a clone's mark without a digest does not date the original's history`() throws {
    try ArchiveSimulation(seed: 703_700_000_590).run()
  }

  @Test func `a segment that is named after a step back does not hide that a moment is ambiguous`() throws {
    try ArchiveSimulation(seed: 704_700_002_036).run()
  }

  @Test(arguments: [841_700_001_321, 841_700_002_257] as [UInt64])
  func `a moment that equals an object's date is still ambiguous after a step back`(seed: UInt64) throws {
    try ArchiveSimulation(seed: seed).run()
  }

  @Test(arguments: [843_700_003_144, 844_700_001_663] as [UInt64])
  func `a restore goes by its own store's mark, although a clone has a later one`(seed: UInt64) throws {
    try ArchiveSimulation(seed: seed).run()
  }

  @Test func `the late date of a paused archiver's segment does not hide the state of that moment`() throws {
    try ArchiveSimulation(seed: 843_700_003_742).run()
  }

  @Test func `a refusal advises no state that fails the store's hash`() throws {
    try ArchiveSimulation(seed: 851_000_000_970).run()
  }

  @Test func `a successor's late clock counts if the takeover leaves the marks in order`() throws {
    try ArchiveSimulation(seed: 851_000_000_925).run()
  }

  @Test func `a segment's date gives no state to a moment before all marks`() throws {
    try ArchiveSimulation(seed: 852_000_001_600).run()
  }

  @Test func `the original's wrong clock dates its history, although a clone's clock is right`() throws {
    try ArchiveSimulation(seed: 92_298_037_700_239).run()
  }

  @Test func `a moment whose segment is not uploaded yet may be refused`() throws {
    try ArchiveSimulation(seed: 705_700_000_517).run()
  }
}
