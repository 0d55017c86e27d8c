import KubeObject
import Testing

@testable import Doctor

@Suite struct ArchiveFactsTests {
  private let now = Timestamp(seconds: 10_000)

  @Test func `an idle cluster's archive is in order`() {
    #expect(ArchiveFacts(isScheduled: true, restorable: 9935).finding(at: now).severity == .ok)
  }

  @Test(arguments: [
    (ArchiveFacts(isScheduled: true, restorable: 9999, problem: "cannot upload"), "cannot upload"),
    (ArchiveFacts(isScheduled: true, restorable: 9000), "ago"),
    (ArchiveFacts(isScheduled: true, restorable: 0), "no full backup"),
    (ArchiveFacts(isScheduled: false, restorable: 9999), "no longer scheduled"),
  ])
  func `an archive that fails, lags or has ended is a warning`(facts: ArchiveFacts, text: String) {
    let finding = facts.finding(at: now)

    #expect(finding.severity == .warning && finding.problem.contains(text))
  }
}
