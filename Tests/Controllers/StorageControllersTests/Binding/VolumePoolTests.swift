import KubeObject
import KubeTypes
import Testing

@testable import StorageControllers

struct VolumePoolTests {
  @Test func aClaimIsComparedWithEachVolumeOnceAndWithFewAtATime() {
    var (pool, search) = (VolumePool(), VolumePool.Search())
    func insert(_ name: String) { pool.insert(PersistentVolume.with { $0.metadata.name = name }) }
    var compared: [String] = []
    func turn() -> VolumePool.Finding {
      pool.advance(&search, in: "", atLeast: Quantity(0), limit: 2) {
        compared.append($0)
        return $0 == "fits"
      }
    }
    for name in ["b", "c", "d"] { insert(name) }

    #expect(turn() == .unfinished)
    insert("a")
    #expect(turn() == .nothing(isOutdated: true))
    #expect(turn() == .nothing(isOutdated: false))
    insert("fits")
    #expect(turn() == .volume("fits"))
    #expect(compared == ["b", "c", "d", "a", "fits"])
  }
}
