import Testing

@testable import WriteAheadLog

#if canImport(Glibc)
  import Glibc
#endif

@Suite struct `A direct file` {
  /// Fails every write with its code, which shows where a write ended.
  private final class FailingFile: LogFile {
    let code: Int32
    let count = 0

    init(_ code: Int32) { self.code = code }

    func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) throws(LogError) {
      throw .io(operation: "pwrite", path: "", code: code)
    }

    func read(into bytes: UnsafeMutableRawBufferPointer, at offset: Int) -> Int { 0 }
    func sync() {}
  }

  @Test(arguments: [
    (0..<4096, 4096, EIO, false), (0..<4096, 4096, EINVAL, true),
    (0..<4096, 512, EIO, true), (0..<512, 0, EIO, true), (512..<4608, 0, EIO, true),
  ])
  func `uses the cache only for writes that are unaligned or refused`(
    range: Range<Int>, offset: Int, directError: Int32, usesCache: Bool
  ) {
    let file = DirectFile(cached: FailingFile(ENOSPC), direct: FailingFile(directError))
    var buffer = BatchBuffer()
    buffer.appendZeros(8192)
    let bytes = buffer.bytes(range)
    #expect(throws: LogError.io(operation: "pwrite", path: "", code: usesCache ? ENOSPC : directError)) {
      try file.write(bytes, at: offset)
    }
    buffer.removeAll()
  }
}
