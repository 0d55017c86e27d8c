import Certificates
import PKI
import Testing

@Suite struct RenewalPolicyTests {
  private static let day: Int64 = 86400

  /// Returns a certificate that was issued at time 1,000, and whose serial number ends in this byte.
  private func certificate(lifetime: Int64, serial: UInt8 = 0) throws -> Certificate {
    var template = CertificateTemplate(
      subject: DistinguishedName(commonName: "a"), notBefore: 1000 - Validity.backdating,
      notAfter: 1000 + lifetime)
    template.serialNumberBytes = Array(repeating: serial, count: 16)
    return try template.selfSigned(with: .generateP256())
  }

  private static let ages: [(rule: RenewalRule, lifetime: Int64, age: Int64)] = [
    (.last60Days, 365 * day, 305 * day), (.last30Days, 365 * day, 335 * day), (.last30Days, 2700, 1700),
    (.afterTwoThirds, 300 * day, 200 * day), (.afterTwoThirds, 120, 80), (.after70To90Percent, 120, 80),
    (.atExpiry, day, day),
  ]

  @Test(arguments: ages)
  func `a certificate is due at its rule's age, and no sooner`(rule: RenewalRule, lifetime: Int64, age: Int64)
    throws
  {
    let (leaf, policy) = (try certificate(lifetime: lifetime), RenewalPolicy(rule, lifetime: lifetime))

    #expect([0, age - 1, age].map { policy.isDue(leaf, now: 1000 + $0) } == [false, false, true])
  }

  @Test func `the serial number spreads kubelets from 70 to 90 percent`() throws {
    let ages = try [0, 128, 255].map {
      RenewalRule.after70To90Percent.renewalTime(of: try certificate(lifetime: 100_000, serial: $0)) - 1000
    }

    #expect(ages.map { $0 / 1000 } == [70, 80, 90])
  }

  @Test func `a clock that was set back renews all but what is for other machines`() throws {
    let leaf = try certificate(lifetime: Validity.year)
    let rules: [RenewalRule] = [.last60Days, .last30Days, .afterTwoThirds, .after70To90Percent, .atExpiry]

    #expect(rules.filter { !RenewalPolicy($0).isDue(leaf, now: 0) } == [.last30Days])
  }

  @Test func `a shorter lifetime takes effect at once on a master`() throws {
    let leaf = try certificate(lifetime: Validity.year)

    #expect(RenewalPolicy(.afterTwoThirds, lifetime: Self.day).isDue(leaf, now: 1000))
    #expect(!RenewalPolicy(.last30Days, lifetime: Self.day).isDue(leaf, now: 1000))
  }
}
