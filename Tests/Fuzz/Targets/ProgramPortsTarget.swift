@testable import KubeProxy

extension FuzzTarget {
  /// The machine's owner edits this file, and the proxy writes it back.
  static let programPorts = FuzzTarget(name: "program-ports", maxBytes: 4096) { bytes in
    let file = ProgramPortsFile.parse(String(decoding: bytes, as: UTF8.self)).file
    var reservations = PortReservations()
    reservations.replace(with: file, at: .zero)
    let written = reservations.file(at: .seconds(1)).text
    try checkEqual(ProgramPortsFile.parse(written).file, file, "a file that was written again")
  } seeds: {
    [("written", Array("53 udp 192.0.2.1 5h\n2222 tcp :: 168h\n".utf8))]
  }
}
