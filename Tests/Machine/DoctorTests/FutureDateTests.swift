import KubeObject
import MachineMembership
import Testing

@testable import Doctor

/// A date ahead of the clock must not pass for a recent one.
@Suite struct FutureDateTests {
  private static let now = Timestamp(seconds: 1_800_000_000)
  private let nextYear = now.adding(seconds: 365 * 86400)
  private var facts = StoreFacts(now: now, view: .sample)

  @Test(
    arguments: [(-60, ["warning clock"]), (-86400, ["warning snapshot", "warning clock"])]
      as [(Int64, [String])])
  mutating func `a snapshot from next year is named, and hides no missed one`(other: Int64, faults: [String])
  {
    facts.snapshots = .init(
      directory: "/s", interval: .seconds(3600), dates: [nextYear, Self.now.adding(seconds: other)])

    #expect(facts.findings.faults == faults)
  }

  @Test mutating func `a backup and an archive from next year have no known age`() {
    facts.backup = .made(nextYear)
    facts.archive = ArchiveFacts(isScheduled: true, restorable: nextYear.seconds)

    #expect(facts.findings.faults == ["warning backup", "warning archive"])
    #expect(facts.findings.count { $0.problem.contains("365 days ahead of this machine's clock") } == 2)
  }

  @Test func `a join token from next year is named, unless it never expires`() {
    func secret(_ name: String, created: Timestamp, expires: Bool) -> JSONValue {
      [
        "metadata": ["name": .string(name), "creationTimestamp": .string(created.text)],
        "data": expires ? ["expiration": "MjA5OQ=="] : [:],
      ]
    }
    let secrets = [
      secret("master-token-aaaaaa", created: nextYear, expires: true),
      secret("bootstrap-token-bbbbbb", created: nextYear, expires: false),
      secret("bootstrap-token-cccccc", created: Self.now, expires: true),
    ]

    let findings = TokenFacts(now: Self.now, tokens: secrets.compactMap(TokenFacts.Token.init(secret:)))
      .findings

    #expect(findings.faults == ["warning clock"])
    #expect(findings.firstFault?.remedy.contains("`tern token delete aaaaaa`") == true)
  }

  @Test func `a certificate that starts next year is an error`() {
    let certificate = ServiceFacts.Certificate(
      file: "ca.crt", expires: nextYear.adding(seconds: 3650 * 86400), starts: nextYear)

    let findings = ServiceFacts(now: Self.now, isActive: true, certificates: [certificate]).findings

    #expect(findings.faults == ["error certificates"])
    #expect(findings.firstFault?.problem == "ca.crt is valid only in 365 days")
  }
}
