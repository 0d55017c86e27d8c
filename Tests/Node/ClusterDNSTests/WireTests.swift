import Bytes
import KubeObject
import Testing

@testable import ClusterDNS

@Suite struct WireTests {
  private static let name = DomainName("Web.example.com")!
  private static let header: [UInt8] = [0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0]

  private static func message(_ contents: [Record.Content]) -> DNSMessage {
    DNSMessage(
      id: 7, flags: [.response], questions: [.init(name: name, type: .any)],
      answers: contents.map { Record(name: name, ttl: 5, content: $0) }, edns: .init())
  }

  private static let varied = message([
    .address(IPAddress("192.0.2.1")!), .address(IPAddress("2001:db8::1")!),
    .alias(DomainName("a.example.com")!),
    .pointer(name), .nameServer(name), .service(priority: 1, weight: 2, port: 3, target: name),
    .authority(server: name, mailbox: name, numbers: [1, 2, 3, 4, .max]), .opaque(type: 16, [1, 65]),
  ])

  @Test func `every kind of record survives encoding and decoding`() throws {
    var message = Self.varied
    message.code = .badVersion

    #expect(try DNSMessage(decoding: message.encoded()) == message)
  }

  @Test func `a response that is too long is cut between records and marked`() throws {
    let message = Self.message((1...100).map { .address(IPAddress(.v4, $0)) })

    let bytes = message.encoded(limit: 512)

    let decoded = try DNSMessage(decoding: bytes)
    #expect(bytes.count <= 512 && decoded.answers.count == 29)
    #expect(decoded.flags.contains(.truncated) && decoded.edns != nil)
  }

  @Test func `additional records are left out silently`() throws {
    var message = Self.message((1...100).map { .address(IPAddress(.v4, $0)) })
    swap(&message.answers, &message.additionals)

    #expect(try !DNSMessage(decoding: message.encoded(limit: 512)).flags.contains(.truncated))
  }

  @Test(arguments: [
    [0xc0, 12], [1, 65, 0xc0, 12], [0xff, 0xff], [5, 65], [64] + [UInt8](repeating: 65, count: 64) + [0],
  ])
  func `loops, pointers past the end and long labels are errors`(name: [UInt8]) {
    #expect(throws: MalformedMessage.self) { try DNSMessage(decoding: Self.header + name + [0, 1, 0, 1]) }
  }

  @Test func `whatever is decoded from damaged bytes can be encoded again`() throws {
    var random = SplitMix64(seed: 1)
    let original = Self.varied.encoded()
    for _ in 0..<500 {
      var bytes = original
      for _ in 0..<3 { bytes[random.below(bytes.count)] = UInt8(random.below(256)) }
      guard let message = try? DNSMessage(decoding: bytes) else { continue }
      #expect(try DNSMessage(decoding: message.encoded()) == message)
    }
  }

  @Test func `upstream servers are read from flags and from resolv.conf`() {
    let text =
      "# nameserver 192.0.2.9\nsearch a\nnameserver 192.0.2.1;x\r\nnameserver\t2001:db8::1\nnameserver fe80::1%eth0"

    #expect(
      UpstreamServer.all(inResolvConf: text).map(\.description) == [
        "192.0.2.1:53", "[2001:db8::1]:53", "[fe80::1%eth0]:53",
      ])
    #expect(UpstreamServer("[::1]:5300")?.port == 5300)
    #expect(["192.0.2.1:0", "[192.0.2.1]:53", "host:53", ":", ""].compactMap { UpstreamServer($0) } == [])
  }
}
