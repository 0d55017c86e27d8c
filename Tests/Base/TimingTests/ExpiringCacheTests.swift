import Testing
import Timing

@Suite struct ExpiringCacheTests {
  @Test("a value is returned from the time when it was set until it expires")
  func lifetime() {
    var cache = ExpiringCache<String, Int>(capacity: 2)
    cache.set("a", 1, now: 10, until: 20)
    let times: [Int64] = [9, 10, 19, 20]
    let values = times.map { cache.value("a", now: $0) }
    #expect(values == [nil, 1, 1, nil])
  }

  @Test("a full cache drops the values that are not read")
  func eviction() {
    var cache = ExpiringCache<Int, Int>(capacity: 2)
    for key in 0..<10 {
      cache.set(key, key, now: 0, until: 1)
      _ = cache.value(0, now: 0)
    }
    let values = [0, 1, 9].map { cache.value($0, now: 0) }
    #expect(values == [0, nil, 9])
  }
}
