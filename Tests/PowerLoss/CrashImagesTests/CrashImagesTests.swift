import CrashImages
import Testing

#if canImport(Glibc)
  import Glibc
#else
  import Musl
#endif

/// What a power cut may leave of a member's directory at any moment, recovered: `make crash-images` does more.
@Suite(.serialized) struct `A member whose power goes` {
  private var images: Int { getenv("CRASH_IMAGES").flatMap { Int(String(cString: $0)) } ?? 5000 }

  @Test func `comes up with all that it acknowledged, from whatever its disk may hold`() throws {
    var campaign = Campaign(images: images)
    campaign.imagesPerSeed = max(500, images / 8)
    let tally = try campaign.run()
    #expect(tally.images >= images && tally.deeds["defragmentation"] != nil)
    for failure in tally.failures.prefix(3) { Issue.record("crash image \(failure)") }
  }

  /// These seeds once exposed bugs. The workload has changed since, so they need not produce the same images.
  @Test(arguments: [
    // A new data directory was lost because its parent was not synced; LMDB rejected its half-created file.
    UInt64(1),
    // An identity file that a killed process had renamed but not synced was read, and then rolled back.
    16,
  ])
  func `recovers with the seeds of earlier bugs`(seed: UInt64) throws {
    var campaign = Campaign(images: 500)
    campaign.firstSeed = seed

    let tally = try campaign.run()

    #expect(tally.images >= 500)
    for failure in tally.failures.prefix(3) { Issue.record("crash image \(failure)") }
  }

  /// A lookup in a corrupt index page once found a version from the future, and applying it trapped.
  @Test func `reports an unsynced snapshot without trapping`() throws {
    var campaign = Campaign(images: 3000, fault: .noSnapshotSync)
    campaign.firstSeed = 2
    campaign.imagesPerSeed = 1000

    #expect(try campaign.run().failedImages > 0)
  }

  /// Otherwise the check would prove nothing.
  @Test(arguments: Fault.allCases)
  func `is caught at a mistake with its disk`(fault: Fault) throws {
    var campaign = Campaign(images: 3000, fault: fault)
    campaign.imagesPerSeed = 1000
    campaign.stopsAtFailure = true
    let tally = try campaign.run()
    #expect(tally.failedImages > 0, "\(fault.rawValue) was not found in \(tally.images) images")
  }
}
