import Glibc
import KubeObject
import Testing

@Suite("IP addresses and CIDRs")
struct IPAddressTests {
  private static let texts = [
    "10.0.0.1", "0.0.0.0", "255.255.255.255", "256.0.0.1", "10.00.0.1", "010.0.0.1", "10.0.1", "10.0.0.1.",
    "",
    " 10.0.0.1", "0x7f.0.0.1", "::", "::1", "1::", ":::", ":1", "1:", "1::2::3", "2001:DB8:0:0:1:0:0:0",
    "1:0:0:2:0:0:3:4", "1:2:3:4:5:6:7:8", "1:2:3:4:5:6:7::", "1:2:3:4:5:6:7::8", "1:2:3:4:5:6:7:8:9",
    "1:2:3:4:5:6:7",
    "0001::1", "00001::1", "g::1", "fe80::1%eth0", "[::1]", "::ffff:10.0.0.1", "::ffff:a00:1", "::ffff:0:0",
    "::ffff:010.0.0.1", "::10.0.0.1", "::0.0.1.0", "::0.1.0.0", "64:ff9b::10.0.0.1", "1:2:3:4:5:6:10.0.0.1",
    "1:2:3:4:5:6:7:10.0.0.1", "10.0.0.1::",
  ]

  @Test("parsing and mixed notation agree with the C library", arguments: texts)
  func agreesWithLibc(_ text: String) throws {
    let family = text.contains(":") ? AF_INET6 : AF_INET
    var bytes = [UInt8](repeating: 0, count: family == AF_INET6 ? 16 : 4)
    guard inet_pton(family, text, &bytes) == 1 else {
      #expect(IPAddress(text) == nil)
      return
    }
    var printed = [CChar](repeating: 0, count: 64)
    _ = inet_ntop(family, bytes, &printed, 64)
    let expected = String(decoding: printed.prefix { $0 != 0 }.map { UInt8($0) }, as: UTF8.self)

    let address = try #require(IPAddress(text))

    #expect(address.bytes == bytes)
    #expect(address.mixedText == expected)
    #expect(IPAddress(address.text) == address)
  }

  @Test("the canonical text is compressed, lowercase and hexadecimal")
  func canonicalText() {
    #expect(IPAddress("2001:DB8:0:0:1:0:0:0")?.text == "2001:db8:0:0:1::")
    #expect(IPAddress("::ffff:10.0.0.1")?.text == "::ffff:a00:1")
  }

  @Test("a NUL byte does not end the text, and other byte counts are rejected")
  func malformed() {
    #expect(IPAddress("10.0.0.1\0x") == nil)
    #expect(IPAddress(bytes: [1, 2, 3]) == nil)
  }

  @Test(
    "special ranges are recognised",
    arguments: [
      ("10.0.0.1", ""), ("2001:db8::1", ""), ("0.0.0.0", "unspecified"), ("::", "unspecified"),
      ("127.9.0.1", "loopback"), ("::1", "loopback"), ("::ffff:127.0.0.1", ""), ("169.254.1.1", "link-local"),
      ("febf::1", "link-local"), ("fec0::1", ""), ("224.0.0.9", "multicast link-multicast"),
      ("ff12::1", "multicast link-multicast"), ("239.0.0.1", "multicast"), ("ff05::1", "multicast"),
      ("240.0.0.1", ""), ("255.255.255.255", "broadcast"),
    ])
  func ranges(_ text: String, _ expected: String) throws {
    let address = try #require(IPAddress(text))

    let ranges = [
      ("unspecified", address.isUnspecified), ("loopback", address.isLoopback),
      ("link-local", address.isLinkLocal),
      ("multicast", address.isMulticast), ("link-multicast", address.isLinkLocalMulticast),
      ("broadcast", address.isBroadcast),
    ]

    #expect(ranges.filter(\.1).map(\.0).joined(separator: " ") == expected)
  }

  @Test("only an IPv4-mapped address is unmapped")
  func unmapped() {
    #expect(IPAddress("::ffff:10.0.0.1")?.unmapped == IPAddress("10.0.0.1"))
    #expect(IPAddress("::10.0.0.1")?.unmapped == IPAddress("::a00:1"))
  }

  @Test(
    "a CIDR contains the addresses of its network and family",
    arguments: [
      ("10.1.2.3/20", "10.1.15.255", true), ("10.1.2.3/20", "10.1.16.0", false),
      ("0.0.0.0/0", "9.9.9.9", true),
      ("10.0.0.1/32", "10.0.0.1", true), ("10.0.0.1/32", "10.0.0.0", false), ("::/0", "ffff::1", true),
      ("::/0", "10.0.0.1", false), ("fd00::/64", "fd00:0:0:1::", false),
    ])
  func contains(_ cidr: String, _ address: String, _ expected: Bool) throws {
    let (cidr, address) = (try #require(CIDR(cidr)), try #require(IPAddress(address)))

    #expect(cidr.contains(address) == expected)
  }

  @Test("a CIDR is written without host bits, and validation rejects a padded prefix length")
  func cidrText() {
    #expect(CIDR("10.1.2.3/20")?.text == "10.1.0.0/20")
    #expect(CIDR("10.0.0.0/08")?.prefix == 8)
    #expect(!NameRules.cidr("10.0.0.0/08").isEmpty)
    #expect(NameRules.cidr("0.0.0.0/0").isEmpty)
    for text in ["10.0.0.0", "10.0.0.0/", "10.0.0.0/33", "10.0.0.0/+8", "::/129", "10.0.0.0/8/8"] {
      #expect(CIDR(text) == nil)
    }
  }
}
