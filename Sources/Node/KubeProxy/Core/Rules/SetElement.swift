internal import KubeObject

/// An element of one of the table's sets or maps.
struct SetElement: Hashable, Sendable {
  /// A part of a concatenation.
  enum Field: Hashable, Sendable {
    case address(IPAddress)
    case transport(TransportProtocol)
    case port(UInt16)
    /// What `numgen` is compared with.
    case number(UInt32)

    var text: String {
      switch self {
      case .address(let address): address.text
      case .transport(let transport): "\(transport.rawValue)"
      case .port(let port): "\(port)"
      case .number(let number): "\(number)"
      }
    }
  }

  enum Value: Hashable, Sendable {
    case none
    case data([Field])
    case drop
    case goto(String)
    case jump(String)
  }

  var set: String
  var key: [Field]
  var value = Value.none

  /// In the syntax of nft.
  var text: String {
    let key = key.map(\.text).joined(separator: " . ")
    return switch value {
    case .none: key
    case .data(let fields): "\(key) : \(fields.map(\.text).joined(separator: " . "))"
    case .drop: "\(key) : drop"
    case .goto(let chain): "\(key) : goto \(chain)"
    case .jump(let chain): "\(key) : jump \(chain)"
    }
  }
}

/// A client that session affinity binds to an endpoint.
struct AffinityEntry: Equatable, Sendable {
  var client: IPAddress
  /// Stands for one endpoint of one port of a Service.
  var tag: UInt32
  var millisecondsLeft: UInt64

  var element: SetElement {
    SetElement(set: TableSchema(client.family).affinity, key: [.address(client), .number(tag)])
  }
}
