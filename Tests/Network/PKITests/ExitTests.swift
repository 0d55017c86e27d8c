import Glibc
import PKI
import Testing

@Suite struct ExitTests {
  /// Handlers run in reverse order, so this one stands for a thread that goes on after OpenSSL's own has run.
  @Test func `OpenSSL stays usable while the process exits`() async {
    await #expect(processExitsWith: .exitCode(7)) {
      atexit { _exit((try? PrivateKey.generateP256()) == nil ? 1 : 7) }
      _ = try PrivateKey.generateP256()
      exit(0)
    }
  }
}
