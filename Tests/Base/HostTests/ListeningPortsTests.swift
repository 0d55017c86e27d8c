import Glibc
import Testing

@testable import Host

@Suite struct ListeningPortsTests {
  @Test func `a listening port is in use, and belongs to its process alone`() throws {
    let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    defer { close(listener) }
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_addr.s_addr = inet_addr("127.0.0.1")
    var size = socklen_t(MemoryLayout<sockaddr_in>.size)
    let isListening = withUnsafeMutablePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(listener, $0, size) == 0 && listen(listener, 1) == 0 && getsockname(listener, $0, &size) == 0
      }
    }
    try #require(isListening)
    let port = Int(address.sin_port.bigEndian)

    #expect(ListeningPorts.isInUse(host: "127.0.0.1", port: port))
    #expect(ListeningPorts.of(process: getpid())?.contains(port) == true)
    #expect(ListeningPorts.of(process: getppid())?.contains(port) != true)
    #expect(ListeningPorts.of(process: .max) == [])
  }
}
