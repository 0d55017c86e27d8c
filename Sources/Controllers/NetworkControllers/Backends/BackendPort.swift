internal import KubeTypes

/// A port at which an address serves a Service.
struct BackendPort: Hashable, Comparable, Sendable {
  let name: String
  let number: Int?
  let transport: String
  let appProtocol: String?

  static func < (one: Self, other: Self) -> Bool {
    (one.name, one.number ?? -1, one.transport, one.appProtocol ?? "")
      < (other.name, other.number ?? -1, other.transport, other.appProtocol ?? "")
  }
}

extension BackendPort {
  init(_ port: EndpointPort) {
    self.init(name: port.name, number: port.port, transport: port.protocol, appProtocol: port.appProtocol)
  }

  init(_ port: EndpointSlicePort) {
    self.init(
      name: port.name ?? "", number: port.port, transport: port.protocol ?? "", appProtocol: port.appProtocol)
  }

  var endpointPort: EndpointPort {
    .with {
      $0.name = name
      $0.port = number ?? 0
      $0.protocol = transport
      $0.appProtocol = appProtocol
    }
  }

  var slicePort: EndpointSlicePort {
    .with {
      $0.name = name
      $0.protocol = transport
      $0.port = number
      $0.appProtocol = appProtocol
    }
  }
}
