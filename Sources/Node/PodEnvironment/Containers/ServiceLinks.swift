internal import KubeTypes
internal import Primitives

/// The variables that tell a container where Services are, in Kubernetes' form and in that of Docker's links.
enum ServiceLinks {
  /// A later Service replaces an earlier one with the same name.
  static func variables(for services: [Service]) -> [String: String] {
    var variables: [String: String] = [:]
    let linked = services.filter { !["", "None"].contains($0.spec.clusterIP) }
    let byName = Dictionary(linked.map { ($0.name, $0.spec) }) { _, later in later }
    for (name, spec) in byName.sorted(by: { $0.key < $1.key }) {
      let (prefix, address) = (variableName(name), spec.clusterIP)
      let host = HostText.bracketed(address)
      variables["\(prefix)_SERVICE_HOST"] = address
      for (index, port) in spec.ports.enumerated() {
        let scheme = port.protocol.isEmpty ? "tcp" : port.protocol.lowercased()
        let (number, url) = (String(port.port), "\(scheme)://\(host):\(port.port)")
        if index == 0 {
          variables["\(prefix)_SERVICE_PORT"] = number
          variables["\(prefix)_PORT"] = url
        }
        if !port.name.isEmpty { variables["\(prefix)_SERVICE_PORT_\(variableName(port.name))"] = number }
        let link = "\(prefix)_PORT_\(number)_\(scheme.uppercased())"
        variables[link] = url
        variables["\(link)_PROTO"] = scheme
        variables["\(link)_PORT"] = number
        variables["\(link)_ADDR"] = address
      }
    }
    return variables
  }

  private static func variableName(_ name: String) -> String {
    String(name.uppercased().map { $0 == "-" ? "_" : $0 })
  }
}
