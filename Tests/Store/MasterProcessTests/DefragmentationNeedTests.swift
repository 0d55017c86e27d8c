import StoreConfiguration
import Testing

@testable import MasterProcess

@Suite struct `The need for a defragmentation` {
  private var need = DefragmentationNeed(DefragmentationConfiguration())

  /// Sizes are MiB.
  private mutating func isDue(minute: Int, file: Int = 200, used: Int = 50) -> Bool {
    need.isDue(at: .seconds(60 * minute), fileBytes: file << 20, usedBytes: used << 20)
  }

  @Test(arguments: [(200, 100, true), (200, 101, false), (64, 1, false)])
  mutating func `takes half of the file and a least size`(file: Int, used: Int, expected: Bool) {
    let results = [0, 14, 15].map { isDue(minute: $0, file: file, used: used) }

    #expect(results == [false, false, expected])
  }

  @Test mutating func `waits again once the space was used, and after an attempt`() {
    var results = [isDue(minute: 0), isDue(minute: 5, used: 190), isDue(minute: 15), isDue(minute: 30)]
    need.attempted()
    results.append(isDue(minute: 31))

    #expect(results == [false, false, false, true, false])
  }
}
