import Testing
import Timing

@testable import Archive

@Suite struct BackupVerdictsTests {
  private var verdicts = BackupVerdicts(backoff: Backoff(initial: .seconds(10), maximum: .seconds(40)))

  /// Runs retention every second, and returns the times at which it downloads the backup.
  private mutating func downloads(of backup: String = "a", verdict: (Int) -> Archiver.Verdict) -> [Int] {
    var times: [Int] = []
    for second in 0...150 where verdicts.shouldVerify(backup, at: .seconds(second)) {
      verdicts.record(verdict(second), of: backup, at: .seconds(second))
      times.append(second)
    }
    return times
  }

  @Test mutating func `each unreadable backup is read after pauses that double up to a maximum`() {
    for backup in ["a", "b"] {
      let times = downloads(of: backup) { _ in .unreadable }

      #expect(times == [0, 10, 30, 70, 110, 150])
      #expect(!verdicts.isIntact(backup))
    }
  }

  @Test(arguments: [Archiver.Verdict.intact, .corrupt])
  mutating func `a backup that could be read is not read again`(verdict: Archiver.Verdict) {
    let times = downloads { $0 < 20 ? .unreadable : verdict }

    #expect(times == [0, 10, 30])
    #expect(verdicts.isIntact("a") == (verdict == .intact))
    verdicts.remove("a")
    #expect(verdicts.shouldVerify("a", at: .zero))
  }
}
