import Bytes
import Testing

@Suite struct ReceiveCapacityTests {
  @Test(arguments: [1, 1000, 1_000_000, 3 << 20, Int.max])
  func `the capacity holds what has arrived, and at most eight times that`(announced: Int) {
    for count in [1, 7, 8, 9, 1000, 16_384, 125_000, 125_001, 4 << 20] {
      let capacity = ReceiveCapacity.holding(count, ofAnnounced: announced)

      #expect((count..<8 * count).contains(capacity) && capacity <= max(count, announced))
    }
  }

  @Test(arguments: [9, 1000, 16_393, 1_000_000])
  func `a power of two is also below eight times what has arrived`(count: Int) {
    let capacity = ReceiveCapacity.powerOfTwo(holding: count, ofAnnounced: 1_000_005)

    #expect((count..<8 * count).contains(capacity) && capacity.nonzeroBitCount == 1)
  }

  @Test func `growing copies at most a seventh of a message`() {
    var (capacity, copied) = (0, 0)

    for count in stride(from: 1000, through: 1_000_000, by: 1000) where count > capacity {
      copied += capacity
      capacity = ReceiveCapacity.holding(count, ofAnnounced: 1_000_000)
    }

    #expect(capacity == 1_000_000 && copied <= 1_000_000 / 7)
  }
}
