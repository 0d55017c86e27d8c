import Testing
import WriteAheadLog

@testable import Member

@Suite struct `The pacer of spare segments` {
  /// `writes`: what the log writes during the piece, and then during each sleep.
  @Test(
    arguments: [([0, 10], 0), ([500, 10], 0), ([200, 200, 200, 200], 2), ([10, 10, 0, 10], 2)]
      as [([UInt64], Int)])
  func `sleeps while the log is busy and has written less than half a piece`(writes: [UInt64], expected: Int)
  {
    var (log, sleeps) = (LogMetrics(), 0)
    log.bytesWritten = 7000
    var pacer = SparePacer(
      metrics: { log },
      sleep: {
        sleeps += 1
        log.bytesWritten += writes[sleeps]
      })

    log.bytesWritten += writes[0]

    #expect(pacer.next(after: 1000) == .fill && sleeps == expected)
  }

  @Test func `catches up with a burst before it sleeps again`() {
    var (log, sleeps) = (LogMetrics(), 0)
    var pacer = SparePacer(metrics: { log }, sleep: { sleeps += 1 })
    log.bytesWritten = 1600

    let counts = (1...4).map { _ in
      _ = pacer.next(after: 1000)
      return sleeps
    }

    #expect(counts == [0, 0, 0, 1])
  }

  @Test(
    arguments: [(8, 65_536, .allocate), (8, 61_440, .fill), (7, 1_000_000, .fill)]
      as [(UInt64, UInt64, SpareStep)])
  func `stops filling beside many large batches`(batches: UInt64, bytes: UInt64, expected: SpareStep) {
    var log = LogMetrics()
    var pacer = SparePacer(metrics: { log }, sleep: {})
    (log.syncs, log.bytesWritten) = (batches, batches * bytes)
    #expect(pacer.next(after: 1000) == expected)
  }

  @Test func `fills no later spare until the batches are small again`() {
    var log = LogMetrics()
    var pacer = SparePacer(metrics: { log }, sleep: {})
    let betweenSpares: [(batches: UInt64, bytes: UInt64)] = [(8, 500_000), (0, 0), (8, 4096), (0, 0)]

    let steps = betweenSpares.map { batches, bytes in
      log.syncs += batches
      log.bytesWritten += batches * bytes
      pacer.resume()
      return pacer.next(after: 1000)
    }

    #expect(steps == [.allocate, .allocate, .fill, .fill])
  }

  @Test func `does not catch up with what was written between spares`() {
    var (log, sleeps) = (LogMetrics(), 0)
    var pacer = SparePacer(metrics: { log }, sleep: { sleeps += 1 })
    log.bytesWritten = 7000

    pacer.resume()
    log.bytesWritten += 10

    #expect(pacer.next(after: 1000) == .fill && sleeps == 1)
  }
}
