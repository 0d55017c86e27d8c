#if canImport(Glibc)
  internal import Glibc
#endif

/// An alternate stack for a thread's signal handlers. Without it, a thread that overflows its stack could not
/// record its crash.
package enum SignalStack {
  private static let size = 64 << 10

  /// For the thread that calls it.
  package static func install() {
    var stack = stack_t()
    stack.ss_sp = malloc(size)
    stack.ss_size = size
    guard stack.ss_sp != nil else { return }
    if sigaltstack(&stack, nil) != 0 { free(stack.ss_sp) }
  }

  /// What `install` made, before the thread ends.
  static func remove() {
    var none = stack_t()
    var stack = stack_t()
    none.ss_flags = Int32(SS_DISABLE)
    guard sigaltstack(&none, &stack) == 0, stack.ss_size == size else { return }
    free(stack.ss_sp)
  }
}
