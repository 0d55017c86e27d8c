internal import KubeObject

/// A query or a response (RFC 1035, section 4.1).
package struct DNSMessage: Equatable, Sendable {
  struct Flags: OptionSet, Sendable {
    let rawValue: UInt16

    static let response = Self(rawValue: 0x8000)
    static let authoritative = Self(rawValue: 0x0400)
    static let truncated = Self(rawValue: 0x0200)
    static let recursionDesired = Self(rawValue: 0x0100)
    static let recursionAvailable = Self(rawValue: 0x0080)
    static let authenticData = Self(rawValue: 0x0020)
    static let checkingDisabled = Self(rawValue: 0x0010)
  }

  /// Twelve bits, of which the upper eight need EDNS.
  struct Code: Equatable, Sendable {
    let rawValue: UInt16

    static let noError = Self(rawValue: 0)
    static let formatError = Self(rawValue: 1)
    static let serverFailure = Self(rawValue: 2)
    static let nameError = Self(rawValue: 3)
    static let notImplemented = Self(rawValue: 4)
    static let refused = Self(rawValue: 5)
    static let badVersion = Self(rawValue: 16)
  }

  struct Question: Equatable, Sendable {
    static let internetClass: UInt16 = 1

    var name: DomainName
    var type: RecordType
    var recordClass = internetClass
  }

  /// The OPT record (RFC 6891), without its options.
  struct EDNS: Equatable, Sendable {
    /// A datagram of this size is not fragmented on any IPv6 path.
    static let safeSize: UInt16 = 1232

    var payloadSize = safeSize
    var version: UInt8 = 0
    var wantsDNSSEC = false
  }

  static let headerSize = 12

  var id: UInt16 = 0
  var flags: Flags = []
  var opcode: UInt16 = 0
  var code = Code.noError
  var questions: [Question] = []
  var answers: [Record] = []
  var authorities: [Record] = []
  var additionals: [Record] = []
  var edns: EDNS?

  /// A response without records.
  func response(_ code: Code) -> DNSMessage {
    let kept = flags.intersection([.recursionDesired, .checkingDisabled])
    return DNSMessage(
      id: id, flags: kept.union([.response, .recursionAvailable]), opcode: opcode, code: code,
      questions: questions.count == 1 ? questions : [], edns: edns.map { EDNS(wantsDNSSEC: $0.wantsDNSSEC) })
  }

  /// The size of the largest response to this query.
  func responseLimit(over transport: Transport) -> Int {
    transport == .tcp ? 65_535 : Int(min(max(edns?.payloadSize ?? 0, 512), EDNS.safeSize))
  }
}

enum Transport: Sendable {
  case udp, tcp
}

struct RecordType: Equatable, Sendable {
  let rawValue: UInt16

  static let a = Self(rawValue: 1)
  static let ns = Self(rawValue: 2)
  static let cname = Self(rawValue: 5)
  static let soa = Self(rawValue: 6)
  static let ptr = Self(rawValue: 12)
  static let txt = Self(rawValue: 16)
  static let aaaa = Self(rawValue: 28)
  static let srv = Self(rawValue: 33)
  static let opt = Self(rawValue: 41)
  static let ds = Self(rawValue: 43)
  static let incrementalTransfer = Self(rawValue: 251)
  static let transfer = Self(rawValue: 252)
  static let any = Self(rawValue: 255)
}

/// A resource record of the Internet class.
struct Record: Hashable, Sendable {
  enum Content: Hashable, Sendable {
    case address(IPAddress)
    case alias(DomainName)
    case pointer(DomainName)
    case nameServer(DomainName)
    case service(priority: UInt16, weight: UInt16, port: UInt16, target: DomainName)
    /// `numbers` are the serial, the refresh, retry and expiry times, and the TTL of negative answers.
    case authority(server: DomainName, mailbox: DomainName, numbers: [UInt32])
    /// Data without compressed names, such as that of TXT.
    case opaque(type: UInt16, [UInt8])
  }

  var name: DomainName
  var ttl: UInt32
  var content: Content

  var type: RecordType {
    switch content {
    case .address(let address): address.isIPv6 ? .aaaa : .a
    case .alias: .cname
    case .pointer: .ptr
    case .nameServer: .ns
    case .service: .srv
    case .authority: .soa
    case .opaque(let type, _): RecordType(rawValue: type)
    }
  }
}
