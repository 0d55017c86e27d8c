import KubeStorage
import Testing

@Suite struct OutageDetectorTests {
  private let start = Duration.seconds(100)

  private func members(
    _ statuses: [OutageDetector.MemberStatus]
  ) -> [(endpoint: String, status: OutageDetector.MemberStatus)] {
    statuses.enumerated().map { ("m\($0)", $1) }
  }

  @Test(
    arguments: [
      ([.down, .down, .responding], 3), ([.silent, .silent, .responding], 3), ([.down], 3),
      ([.down, .responding], 3), ([.silent, .silent, .silent], 15),
      ([.silent, .responding, .responding], 45),
      ([.responding], 45),
    ] as [([OutageDetector.MemberStatus], Int)])
  func `the members that respond decide how long requests wait`(
    statuses: [OutageDetector.MemberStatus], seconds: Int
  ) {
    var detector = OutageDetector()

    let causes = [0, seconds - 1, seconds].map {
      detector.readFailed(members: members(statuses), now: start + .seconds($0))
    }

    #expect(causes.map { $0 != nil } == [false, false, true])
  }

  @Test func `the cause names the missing members, and a successful read ends the outage`() {
    var detector = OutageDetector()
    let statuses = members([.down, .responding, .silent])
    _ = detector.readFailed(members: statuses, now: start)

    let cause = detector.readFailed(members: statuses, now: start + .seconds(5))
    detector.readSucceeded()
    let afterwards = detector.readFailed(members: statuses, now: start + .seconds(6))

    #expect(cause?.hasPrefix("the store has no quorum: 2 of 3 members cannot be reached (m0, m2)") == true)
    #expect(afterwards == nil)
  }

  @Test(
    arguments: [(.down, "cannot be reached"), (.responding, "has served no read for 45 s")]
      as [(OutageDetector.MemberStatus, String)])
  func `a server that uses one member blames only that member`(
    status: OutageDetector.MemberStatus, problem: String
  ) {
    var detector = OutageDetector()
    _ = detector.readFailed(members: members([status]), now: start)

    let cause = detector.readFailed(members: members([status]), now: start + .seconds(45))

    #expect(
      cause?.hasPrefix("m0, the only member of the store that this API server uses, \(problem)") == true)
  }
}
