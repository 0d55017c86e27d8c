import Glibc
import LMDB

/// In builds without jemalloc, glibc reserves 64 MiB of address space for each thread's arena. Under `ulimit
/// -v` that leaves none for LMDB's map or for further threads.
enum MallocArenas {
  /// `M_ARENA_MAX`. Swift's Glibc module does not include malloc.h.
  private static let maximumOption: Int32 = -8

  static func limitIfAddressSpaceIsLimited() {
    guard AddressSpace.remaining() != nil, let mallopt = dlsym(nil, "mallopt") else { return }
    _ = unsafeBitCast(mallopt, to: (@convention(c) (Int32, Int32) -> Int32).self)(maximumOption, 1)
  }
}
