import KubeObject
import NFTables
import Testing

@testable import KubeProxy

@Suite struct PortReservationsTests {
  private var reservations = PortReservations()

  private var ports: [UInt16] { reservations.sockets.map(\.port).sorted() }

  private mutating func listen(on ports: [UInt16], of address: String = "0.0.0.0", at seconds: Int) throws {
    let sockets = try ports.map { Frontend(address: try ip(address), transport: .tcp, port: $0) }
    reservations.observe(sockets, at: .seconds(seconds))
  }

  @Test mutating func `a port is kept for a week if it precedes the proxy or is used for a minute`() throws {
    try listen(on: [2222, 40000, 51820], at: 0)
    try listen(on: [80, 443, 51820], at: 30)
    try listen(on: [443, 51820], at: 90)

    try listen(on: [2222], at: 6 * 86400)
    #expect(ports == [443, 2222, 51820])

    try listen(on: [], at: 8 * 86400)
    #expect(ports == [2222])
  }

  @Test mutating func `the owner can release only the ports of stopped programs`() throws {
    try listen(on: [80, 2222], at: 0)

    reservations.replace(with: [], at: .seconds(2))
    try listen(on: [2222], at: 2)

    #expect(ports == [2222])
  }

  @Test mutating func `a loopback port is not kept`() throws {
    try listen(on: [80], of: "127.0.0.1", at: 0)

    #expect(ports == [])
  }

  @Test mutating func `of too many ports the lowest are kept`() throws {
    try listen(on: Array(1...2000), at: 0)

    #expect(ports == Array(1...UInt16(PortReservations.maxCount)))
  }

  @Test mutating func `the format of release 0_4 is read and written`() {
    let fixture = "53 udp 192.0.2.1\n2222 tcp ::\n"

    let stored = fixture.split(separator: "\n").compactMap(PortReservations.socket)
    reservations.replace(with: Set(stored), at: .zero)

    #expect(stored.map(\.description) == ["192.0.2.1:53/udp", "[::]:2222/tcp"])
    #expect(reservations.text == fixture)
  }

  @Test(arguments: ["", "80 tcp", "65536 tcp ::", "80 quic ::", "80 tcp host", "80 tcp :: more"])
  func `a malformed line is refused`(line: String) {
    #expect(PortReservations.socket(in: line[...]) == nil)
  }
}
