/// The raw values are IANA's protocol numbers.
package enum TransportProtocol: UInt8, CaseIterable, Sendable {
  case tcp = 6
  case udp = 17
  case sctp = 132

  /// Parses the `protocol` of a port, whose default is TCP.
  package init?(field: String) {
    switch field {
    case "TCP", "": self = .tcp
    case "UDP": self = .udp
    case "SCTP": self = .sctp
    default: return nil
    }
  }

  package var name: String {
    switch self {
    case .tcp: "tcp"
    case .udp: "udp"
    case .sctp: "sctp"
    }
  }
}
