import Synchronization

@testable import WriteAheadLog

/// A `CrashDisk` that lists its operations, and can fail one of them.
final class TracedDisk: LogStorage {
  struct State {
    var operations: [String] = []
    /// The operation at this place in the list fails with this errno.
    var failure: (place: Int, code: Int32)?
    /// Runs once, before the first operation with this prefix, as another thread might.
    var interruption: (prefix: String, action: @Sendable () -> Void)?
  }

  private final class File: LogFile {
    let disk: TracedDisk
    let file: any LogFile
    let isDirect: Bool

    init(_ disk: TracedDisk, _ file: any LogFile, isDirect: Bool = false) {
      (self.disk, self.file, self.isDirect) = (disk, file, isDirect)
    }

    var count: Int { get throws(LogError) { try file.count } }

    func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) throws(LogError) {
      try disk.enter("\(isDirect ? "direct " : "")write \(bytes.count) at \(offset)")
      try file.write(bytes, at: offset)
    }

    func read(into bytes: UnsafeMutableRawBufferPointer, at offset: Int) throws(LogError) -> Int {
      try disk.enter("read \(bytes.count) at \(offset)")
      return try file.read(into: bytes, at: offset)
    }

    func sync() throws(LogError) {
      try disk.enter("sync")
      try file.sync()
    }

    func allocate(upTo count: Int) throws(LogError) -> Bool {
      try disk.enter("allocate \(count)")
      try [UInt8(0)].withRawBytes { (zero) throws(LogError) in try file.write(zero, at: count - 1) }
      return true
    }
  }

  let path = "memory"
  let base: CrashDisk
  let state = Mutex(State())

  init(_ base: CrashDisk = CrashDisk()) { self.base = base }

  func takeOperations() -> [String] { state.withLock { exchange(&$0.operations, with: []) } }

  private func enter(_ operation: String) throws(LogError) {
    let interruption = state.withLock { state in
      state.interruption.map { operation.hasPrefix($0.prefix) } == true ? state.interruption.take() : nil
    }
    interruption?.action()
    let code = state.withLock { state in
      defer { state.operations.append(operation) }
      return state.failure?.place == state.operations.count ? state.failure.take()?.code : nil
    }
    if let code { throw .io(operation: operation, path: path, code: code) }
  }

  private func short(_ name: String) -> Substring { name.drop { $0 == "0" } }

  func list() throws(LogError) -> [String] { try base.list() }

  func close() {}

  func open(_ name: String) throws(LogError) -> any LogFile {
    try enter("open \(short(name))")
    return File(self, try base.open(name))
  }

  func create(_ name: String) throws(LogError) -> any LogFile {
    try enter("create \(name)")
    return File(self, try base.create(name))
  }

  func bypassingCache(_ file: any LogFile, named name: String) -> any LogFile {
    guard (try? enter("open \(short(name)) for direct writes")) != nil, let own = file as? File else {
      return file
    }
    return File(self, own.file, isDirect: true)
  }

  func rename(_ name: String, to newName: String) throws(LogError) {
    try enter("rename \(short(name)) to \(short(newName))")
    try base.rename(name, to: newName)
  }

  func remove(_ name: String) throws(LogError) {
    try enter("remove \(short(name))")
    try base.remove(name)
  }

  func syncDirectory() throws(LogError) {
    try enter("sync directory")
    try base.syncDirectory()
  }
}
