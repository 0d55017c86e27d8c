/// Divides the server's seats among the priority levels, which borrow what others don't use (KEP-1040).
enum SeatAllocation {
  struct Bounds: Equatable {
    var nominal = 0
    /// What remains when the level has lent all that it may.
    var lower = 0
    var upper = 0
  }

  /// The recent demand of a level, in seats.
  struct Demand: Equatable {
    /// The most of the last second.
    private(set) var peak = 0
    /// Follows a rise at once, and a fall with a half-life of five minutes.
    private(set) var smoothed = 0.0

    mutating func recordSecond(peak: Int) {
      self.peak = peak
      smoothed = max(Double(peak), 0.9977 * smoothed + 0.0023 * Double(peak))
    }

    /// Takes in a rise before its second has ended.
    mutating func rise(to seats: Int) {
      peak = max(peak, seats)
      smoothed = max(smoothed, Double(seats))
    }
  }

  struct Claim {
    var isExempt: Bool
    var bounds: Bounds
    var demand: Demand

    /// What the level gets before any level borrows.
    var guaranteed: Int { max(bounds.lower, isExempt ? demand.peak : min(bounds.nominal, demand.peak)) }
    var target: Double { max(Double(guaranteed), demand.smoothed) }
  }

  static func bounds(of levels: [LevelConfiguration], seats: Int) -> [Bounds] {
    let shares = Double(max(1, levels.reduce(0) { $0 + $1.shares }))
    return levels.map { level in
      let nominal = (Double(seats) * Double(level.shares) / shares).rounded(.up)
      func part(_ percent: Int) -> Int { Int((nominal * Double(percent) / 100).rounded()) }
      return Bounds(
        nominal: Int(nominal), lower: Int(nominal) - part(level.lendablePercent),
        upper: Int(nominal) + (level.borrowingLimitPercent.map(part) ?? seats))
    }
  }

  /// Returns the current limit of each level. Exempt requests take their seats first.
  static func limits(_ claims: [Claim]) -> [Int] {
    let limited = claims.filter { !$0.isExempt }
    let available = claims.reduce(0) { $0 + $1.bounds.nominal - ($1.isExempt ? $1.guaranteed : 0) }
    let lower = limited.reduce(0) { $0 + $1.bounds.lower }
    let guaranteed = limited.reduce(0) { $0 + $1.guaranteed }
    guard available > guaranteed else {
      let fraction = Double(max(available - lower, 0)) / Double(max(guaranteed - lower, 1))
      return claims.map { claim in
        let reclaimed = Double(claim.guaranteed - claim.bounds.lower) * fraction
        return claim.isExempt ? claim.guaranteed : claim.bounds.lower + Int(reclaimed.rounded())
      }
    }
    // Every level gets the same multiple of its target, within its bounds. Bisection finds that multiple.
    func share(_ claim: Claim, _ multiple: Double) -> Double {
      min(max(claim.target * multiple, Double(claim.guaranteed)), Double(claim.bounds.upper))
    }
    var (low, high) = (0.0, Double(available))
    for _ in 0..<60 {
      let middle = (low + high) / 2
      let total = limited.reduce(0.0) { $0 + share($1, middle) }
      if total > Double(available) { high = middle } else { low = middle }
    }
    return claims.map { $0.isExempt ? $0.guaranteed : Int(share($0, low).rounded()) }
  }
}
