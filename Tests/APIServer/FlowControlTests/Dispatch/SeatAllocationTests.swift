import Testing

@testable import FlowControl

@Suite("Seats")
struct SeatAllocationTests {
  /// An exempt level, and three levels of 100 seats: one lends none, one lends 80, one may borrow only 10.
  private func limits(_ peaks: [Int]) -> [Int] {
    let bounds: [SeatAllocation.Bounds] = [
      .init(nominal: 0, lower: 0, upper: 300), .init(nominal: 100, lower: 100, upper: 400),
      .init(nominal: 100, lower: 20, upper: 400), .init(nominal: 100, lower: 50, upper: 110),
    ]
    return SeatAllocation.limits(
      bounds.indices.map { index in
        var demand = SeatAllocation.Demand()
        demand.recordSecond(peak: peaks[index])
        return SeatAllocation.Claim(isExempt: index == 0, bounds: bounds[index], demand: demand)
      })
  }

  @Test("Levels borrow what others may lend and don't use")
  func borrowing() {
    let cases: [(peaks: [Int], limits: [Int])] = [
      ([0, 1000, 0, 0], [0, 230, 20, 50]), ([0, 1000, 1000, 1000], [0, 100, 100, 100]),
      ([0, 0, 0, 1000], [0, 158, 32, 110]), ([65, 100, 100, 100], [65, 100, 60, 75]),
      ([5000, 100, 100, 100], [5000, 100, 20, 50]),
    ]
    for (peaks, expected) in cases { #expect(limits(peaks) == expected) }
  }

  @Test("A list takes a seat for each 100 KB that it reads")
  func lists() {
    func cost(_ objects: Int, limit: Int = 0, hasSelector: Bool = false, isIndexed: Bool = false) -> String {
      let cost = ListCost(
        objects: objects, bytes: objects * 1000, limit: limit, hasSelector: hasSelector, isIndexed: isIndexed)
      return "\(cost.seats)\(cost.isBulk ? " bulk" : "")"
    }
    let costs: [String] = [
      cost(0, limit: 5), cost(250), cost(9000), cost(9000, limit: 5), cost(9000, limit: 5, hasSelector: true),
      cost(9000, hasSelector: true, isIndexed: true),
    ]
    #expect(costs == ["1", "3 bulk", "10 bulk", "1", "10 bulk", "1 bulk"])
  }

  @Test("Retry-After grows during an overload, and then falls")
  func retryAfter() {
    var retry = RetryAfter()
    let seconds = (1...250).map { second in
      retry.recordSecond(hadRejections: second <= 200)
      return retry.seconds
    }
    #expect([1, 2, 8, 199, 249].map { seconds[$0] } == [1, 2, 4, 32, 1])
  }
}
