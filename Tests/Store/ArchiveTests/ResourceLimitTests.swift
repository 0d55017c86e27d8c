import BackupFile
import Synchronization
import Testing

@testable import Archive

@Suite struct ResourceLimitTests {
  /// A file of zeros that counts what is read.
  private final class Meter: ByteSource, Sendable {
    let size = 16 << 20
    let count = Atomic(0)

    func bytes(at offset: Int, count: Int) -> [UInt8] {
      self.count.add(count, ordering: .relaxed)
      return [UInt8](repeating: 0, count: count)
    }
  }

  @Test func `a full backup is encrypted with one piece in memory`() throws {
    let snapshot = Meter()
    var (written, held) = (0, 0)

    try BackupWriter.write(manifest: [1], snapshot: snapshot, key: BackupKey(secret: [1])) {
      held = max(held, snapshot.count.load(ordering: .relaxed) - written)
      written += $0.count
    }

    #expect(written > snapshot.size && held <= 1 << 20)
  }

  @Test(arguments: [(0, 1), (45, 4), (9999, 24)])
  func `downloads run ahead only within their limits, and arrive in order`(maxBytes: Int, parallel: Int)
    async throws
  {
    let meter = Meter()
    let downloads = ReadAhead(Array(0..<50), maxBytes: maxBytes, size: { _ in 10 }) { item in
      meter.count.add(1, ordering: .relaxed)
      // None ends unless so many run at once.
      while meter.count.load(ordering: .relaxed) < parallel { try await Task.sleep(for: .milliseconds(1)) }
      return item
    }

    for item in 0..<50 {
      let (result, begun) = (try await downloads.next(), meter.count.load(ordering: .relaxed))
      #expect(result == item && begun <= item + parallel)
    }
  }

  @Test(arguments: [(1, 1000...1000), (500, 20...23)] as [(Int, ClosedRange<Int>)])
  func `hashes take a hundredth of the store's time`(milliseconds: Int, expected: ClosedRange<Int>) {
    var (budget, count) = (HashBudget(), 0)

    for second in 0..<1000 where budget.allowsHash(at: .seconds(second)) {
      budget.recordHash(from: .seconds(second), to: .seconds(second) + .milliseconds(milliseconds))
      count += 1
    }

    #expect(expected.contains(count))
  }
}
