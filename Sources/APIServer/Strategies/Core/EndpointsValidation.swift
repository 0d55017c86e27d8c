internal import KubeObject
internal import ValidationCore

/// The addresses and ports of Endpoints.
enum EndpointsValidation {
  static func check(_ object: JSONValue, _ errors: inout FieldErrors) {
    for (index, subset) in object.array(at: "subsets").enumerated() {
      let path = FieldPath("subsets").index(index)
      let lists = ["addresses", "notReadyAddresses"]
      if lists.allSatisfy({ subset.array(at: $0).isEmpty }) {
        errors.required(path, "must specify `addresses` or `notReadyAddresses`")
      }
      for list in lists {
        for (index, address) in subset.array(at: list).enumerated() {
          check(address: address, path.child(list).index(index), &errors)
        }
      }
      let ports = subset.array(at: "ports")
      for (index, port) in ports.enumerated() {
        check(port: port, named: ports.count > 1, path.child("ports").index(index), &errors)
      }
    }
  }

  /// The controller only copies addresses from pods, so it is not warned.
  static func warnings(_ object: JSONValue) -> [String] {
    if object.labels["endpoints.kubernetes.io/managed-by"] == "endpoint-controller" { return [] }
    var warnings: [String] = []
    for (index, subset) in object.array(at: "subsets").enumerated() {
      for list in ["addresses", "notReadyAddresses"] {
        for (at, address) in subset.array(at: list).enumerated() {
          warnings += AddressWarnings.address(
            address.string(at: "ip"), FieldPath("subsets").index(index).child(list).index(at).child("ip"))
        }
      }
    }
    return warnings
  }

  private static func check(address: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let text = address.string(at: "ip")
    Checks.address(text, path.child("ip"), &errors)
    let host = address.string(at: "hostname")
    if !host.isEmpty { Checks.dnsLabel(host, path.child("hostname"), &errors) }
    if let node = address.optionalString(at: "nodeName") {
      Checks.subdomain(node, path.child("nodeName"), &errors)
    }
    if IPAddress(text) != nil { Checks.ordinaryAddress(text, path.child("ip"), &errors) }
  }

  private static func check(
    port: JSONValue, named: Bool, _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    let name = port.string(at: "name")
    if named && name.isEmpty {
      errors.required(path.child("name"), "")
    } else if !name.isEmpty {
      Checks.dnsLabel(name, path.child("name"), &errors)
    }
    Checks.portNumber(port.int64(at: "port"), path.child("port"), &errors)
    Checks.requiredOneOf(port.string(at: "protocol"), Checks.protocols, path.child("protocol"), &errors)
    if let application = port.optionalString(at: "appProtocol") {
      Checks.qualifiedName(application, path.child("appProtocol"), &errors)
    }
  }
}
