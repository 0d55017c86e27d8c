internal import KubeObject
internal import KubeTypes

/// What admission has lately added to a quota's `status.used`.
///
/// Admission charges for an object before it is stored. A count that replaced the charge before the cache shows the
/// object would let further objects exceed the quota.
struct RecentCharges {
  /// After this time the object of a charge is in the cache, or its write has failed.
  static let lifetime = Duration.seconds(3)

  private var charges: [(time: Duration, name: String, amount: Quantity)] = []

  mutating func record(from old: FieldMap<Quantity>, to new: FieldMap<Quantity>, at time: Duration) {
    let old = old.dictionary
    for (name, amount) in new {
      let increase = amount - (old[name] ?? Quantity(0))
      if increase.sign > 0 { charges.append((time, name, increase)) }
    }
  }

  mutating func forget(at time: Duration) { charges.removeAll { time - $0.time >= Self.lifetime } }

  /// Returns nil if there is no charge.
  func total(of name: String) -> Quantity? {
    let amounts = charges.filter { $0.name == name }.map(\.amount)
    return amounts.isEmpty ? nil : amounts.reduce(Quantity(0), +)
  }
}
