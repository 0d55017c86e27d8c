import Testing

@testable import Netlink

@Suite struct NetlinkTests {
  private var datagram: [UInt8] {
    var message = NetlinkMessage(type: 20, header: [1, 0, 0, 0])
    message.add(1, text: "table")
    message.nest(2) { $0.add(7, UInt16(53).bigEndian.hostBytes) }
    var bytes: [UInt8] = []
    for _ in 0..<2 { message.write(into: &bytes) }
    return bytes
  }

  @Test func `messages and nested attributes are read back`() throws {
    let messages = NetlinkMessage.parse(datagram)
    #expect(messages.map(\.type) == [20, 20])
    let attributes = try #require(messages.last).attributes(afterHeaderOf: 4)
    #expect(attributes.text(1) == "table")
    #expect(attributes.nested(2).bigEndian(7) == UInt16(53))
    #expect(attributes[3] == nil)
  }

  @Test func `a wrong length ends the parsing`() {
    let whole = datagram
    for count in whole.indices {
      #expect(NetlinkMessage.parse(Array(whole[..<count])).count == count / (whole.count / 2))
    }
    for length: UInt16 in [0, 3, 9] {
      #expect(NetlinkAttributes((length.hostBytes + UInt16(1).hostBytes + [1, 2, 3, 4])[...])[1] == nil)
    }
  }

  @Test func `the kernel's error is thrown, and the socket goes on working`() throws {
    let socket = try NetlinkSocket(.route)
    let getLink: UInt16 = 18
    let header = [UInt8](repeating: 0, count: 16)
    #expect(throws: NetlinkError.self) { try socket.perform(NetlinkMessage(type: getLink, header: header)) }
    var links = 0
    try socket.dump(NetlinkMessage(type: getLink, header: header)) { _ in links += 1 }
    #expect(links > 0)
  }
}
