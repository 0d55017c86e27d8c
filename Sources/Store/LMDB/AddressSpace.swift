#if canImport(Glibc)
  internal import Glibc
#else
  internal import Musl
#endif

/// The virtual address space of this process, which `ulimit -v` may limit.
package enum AddressSpace {
  /// Returns how many more bytes may be mapped, or nil if there is no limit.
  @Sendable package static func remaining() -> Int? {
    var limit = rlimit()
    #if canImport(Glibc)
      let resource = __rlimit_resource_t(RLIMIT_AS.rawValue)
    #else
      let resource = RLIMIT_AS
    #endif
    guard getrlimit(resource, &limit) == 0, limit.rlim_cur < rlim_t(Int.max) else { return nil }
    return Int(limit.rlim_cur) - mappedBytes()
  }

  /// Returns whether a contiguous range of this size is free.
  static func hasRange(of bytes: Int) -> Bool {
    let range = mmap(nil, bytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0)
    guard range != MAP_FAILED else { return false }
    munmap(range, bytes)
    return true
  }

  /// Returns 0 if /proc is not mounted.
  static func mappedBytes() -> Int {
    let file = open("/proc/self/statm", O_RDONLY | O_CLOEXEC)
    guard file >= 0 else { return 0 }
    defer { close(file) }
    var text = [UInt8](repeating: 0, count: 32)
    let count = max(0, read(file, &text, text.count))
    let pages = Int(String(decoding: text[..<count].prefix { $0 != UInt8(ascii: " ") }, as: UTF8.self))
    return (pages ?? 0) * sysconf(Int32(_SC_PAGESIZE))
  }
}
