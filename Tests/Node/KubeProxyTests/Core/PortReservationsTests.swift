import KubeObject
import NFTables
import Testing

@testable import KubeProxy

@Suite struct PortReservationsTests {
  private var reservations = PortReservations()

  private var ports: [UInt16] { reservations.sockets.map(\.port).sorted() }

  private mutating func listen(on ports: [UInt16], of address: String = "0.0.0.0", at seconds: Int) throws {
    let sockets = try ports.map { Frontend(address: try ip(address), transport: .tcp, port: $0) }
    reservations.observe(programs: sockets, pods: [], at: .seconds(seconds))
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

    reservations.replace(with: ProgramPortsFile(), at: .seconds(2))
    try listen(on: [2222], at: 2)

    #expect(ports == [2222])
  }

  @Test mutating func `a loopback port is not kept`() throws {
    try listen(on: [80], of: "127.0.0.1", at: 0)
    try listen(on: [], at: 30)

    #expect(ports == [])
  }

  @Test mutating func `of too many ports the lowest are kept`() throws {
    try listen(on: Array(1...2000), at: 0)
    #expect(ports.count == 2000)

    try listen(on: [], at: 30)

    #expect(ports == Array(1...UInt16(PortReservations.maxCount)))
  }

  @Test mutating func `a pod keeps its port only briefly, and ends no reservation`() throws {
    try listen(on: [2222], at: 0)
    let pods = try [80, 2222].map { Frontend(address: try ip("0.0.0.0"), transport: .tcp, port: $0) }

    for seconds in [10, 100] { reservations.observe(programs: [], pods: pods, at: .seconds(seconds)) }
    try listen(on: [], at: 120)
    #expect(ports == [80, 2222])

    try listen(on: [], at: 130)
    #expect(ports == [2222])
  }

  @Test mutating func `the week goes on after a restart`() throws {
    try listen(on: [2222], at: 0)
    let text = reservations.file(at: .seconds(6 * 86400)).text

    reservations = PortReservations()
    reservations.replace(with: ProgramPortsFile.parse(text).file, at: .zero)
    try listen(on: [], at: 86399)
    #expect(ports == [2222])

    try listen(on: [], at: 86400)
    #expect(ports == [])
  }

  @Test mutating func `the format of release 0_4 is read and written`() {
    let fixture = "53 udp 192.0.2.1 5h\n2222 tcp :: 168h\n"

    let stored = ProgramPortsFile.parse(fixture).file
    reservations.replace(with: stored, at: .zero)

    #expect(stored.byPort.map(\.key.description) == ["192.0.2.1:53/udp", "[::]:2222/tcp"])
    #expect(reservations.file(at: .seconds(1)).text == fixture)
  }

  @Test(arguments: ["80 tcp ::", "80 tcp :: 9223372036854775807h"])
  func `a line has a week by default and at most`(line: String) {
    #expect(ProgramPortsFile.parse(line).file.text == "80 tcp :: 168h\n")
  }

  @Test(arguments: [
    " ", "80 tcp", "65536 tcp ::", "80 quic ::", "80 tcp host", "80 tcp :: more", "80 tcp :: -1h",
  ])
  func `a malformed line is refused`(line: String) {
    let (file, malformed) = ProgramPortsFile.parse(line + "\n22 tcp :: 1h")

    #expect(file.text == "22 tcp :: 1h\n" && malformed == line[...])
  }
}
