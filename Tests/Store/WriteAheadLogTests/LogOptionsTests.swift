import Testing

@testable import WriteAheadLog

@Suite struct LogOptionsTests {
  @Test func `each limit admits its last value, and refuses the next`() {
    func layout(_ segment: Int, _ block: Int) -> LogOptions {
      LogOptions(segmentBytes: segment, blockBytes: block)
    }
    let valid = [
      layout(2048, 512), layout(1 << 31, 1 << 20), LogOptions(batchBytes: 1, spareSegments: 0, tailBytes: 0),
    ]
    let invalid = [
      layout(0, 512), layout(-1, 512), layout(2048, -1), layout(2048, 0), layout(2048, 256),
      layout(1536, 512),
      layout(2049, 512), layout(3072, 768), layout(8 << 20, 2 << 20), layout(1 << 31 + 512, 512),
      LogOptions(batchBytes: 0), LogOptions(spareSegments: -1), LogOptions(tailBytes: -1),
    ]

    for options in valid { #expect(throws: Never.self) { try options.check() } }
    for options in invalid {
      #expect(throws: LogError.self) { try WriteAheadLog.open(storage: CrashDisk(), options: options) }
    }
  }
}
