package import KubeObject

/// An element of a set or map.
package struct SetElement: Hashable, Sendable {
  /// A part of a concatenation.
  package enum Field: Hashable, Sendable {
    case address(IPAddress)
    case transport(TransportProtocol)
    case port(UInt16)
    /// What `numgen` is compared with.
    case number(UInt32)
    /// The name of a link: up to 15 letters and digits.
    case interface(String)

    var text: String {
      switch self {
      case .address(let address): address.text
      case .transport(let transport): "\(transport.rawValue)"
      case .port(let port): "\(port)"
      case .number(let number): "\(number)"
      case .interface(let name): "\"\(name)\""
      }
    }
  }

  package enum Value: Hashable, Sendable {
    case none
    case data([Field])
    case drop
    case goto(String)
    case jump(String)
  }

  package var set: String
  package var key: [Field]
  package var value: Value

  package init(set: String, key: [Field], value: Value = .none) {
    self.set = set
    self.key = key
    self.value = value
  }

  /// In the syntax of nft.
  package var text: String {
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
