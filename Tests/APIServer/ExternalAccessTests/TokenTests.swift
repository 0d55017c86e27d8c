import KubeAccess
import KubeObject
import Testing

@testable import ExternalAccess

@Suite("ID tokens and their keys")
struct TokenTests {
  @Test("claims that would give a doubtful user are refused")
  func claims() throws {
    var mapping = ClaimMapping(username: .claim("email", prefix: "p:"))
    mapping.groups = .claim("g", prefix: "")
    let table = """
      {"email": "a"} | p:a
      {"email": "a", "email_verified": true} | p:a
      {"email": "a", "email_verified": false} | email not verified
      {"email": "a", "email_verified": "true"} | email not verified
      {"email": ""} | the username is empty
      {"email": null} | is missing
      {"email": "a", "_claim_names": {"g": "s"}, "_claim_sources": {"s": {"endpoint": "x"}}} | distributed claim
      """
    for line in table.split(separator: "\n") {
      let parts = line.split(separator: " | ")
      let claims = try JSONValue.parse(Array(parts[0].utf8))
      let result: String
      do { result = try mapping.user(of: claims).name } catch { result = "\(error)" }
      #expect(result.contains(parts[1]), "\(line)")
    }
  }

  @Test("keys are fetched at most once a second for tokens, and regularly without them")
  func schedule() {
    let start = ContinuousClock.now
    func plan(_ succeeded: Bool, after milliseconds: Int) -> String {
      let (schedule, now) = (KeySchedule(last: (start, succeeded)), start + .milliseconds(milliseconds))
      let wait = schedule.fetchTime(forTokenAt: now).map { "\(Int(($0 - now) / .milliseconds(1)))" }
      return "\(wait ?? "refused") \(schedule.isDue(at: now))"
    }
    let times: [Int] = [250, 1000, 10000, 300_000]
    let afterSuccess: [String] = times.map { plan(true, after: $0) }
    let afterFailure: [String] = times.map { plan(false, after: $0) }
    #expect(afterSuccess == ["750 false", "0 false", "0 false", "0 true"])
    #expect(afterFailure == ["refused false", "0 false", "0 true", "0 true"])
  }
}
