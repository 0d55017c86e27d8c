import Glibc
import Host
import Supervision
import Testing

@Suite struct OOMScoreTests {
  private func score() throws -> Int? { Int(try SmallFile.readText("/proc/self/oom_score_adj").dropLast()) }

  @Test func `the score is set, unless the kernel refuses it`() throws {
    let old = try #require(try score())
    let new = min(old + 1, 1000)
    defer { try? OOMScore.adjust(to: old) }

    try OOMScore.adjust(to: new)
    let refusal = #expect(throws: FileError.self) { try OOMScore.adjust(to: 1001) }

    #expect(try score() == new)
    #expect(refusal?.code == EINVAL)
  }
}
