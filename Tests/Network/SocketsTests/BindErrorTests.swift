import Glibc
import NIOCore
import Sockets
import Testing

struct BindErrorTests {
  @Test(arguments: [
    (EADDRINUSE, "already in use"), (EADDRNOTAVAIL, "not an address of this machine"),
    (EACCES, "CAP_NET_BIND_SERVICE"), (EMFILE, "Too many open files"),
  ])
  func `only a port in use is blamed on another process`(code: Int32, cause: String) {
    let text = BindError(IOError(errnoCode: code, reason: "bind"), host: "::1", port: 80).description

    #expect(text.contains("[::1]:80") && text.contains(cause))
    #expect(text.contains("process") == (code == EADDRINUSE))
  }
}
