internal import KubeObject
internal import ValidationCore

/// Rows of services, what stands behind them and what leads to them.
enum NetworkCells {
  static func service(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let spec = object.value(at: "spec")
    let address = spec.string(at: "clusterIP")
    let ports = spec.array(at: "ports").map { port in
      let nodePort = port.int64(at: "nodePort")
      let middle = nodePort > 0 ? ":\(nodePort)" : ""
      return "\(port.int64(at: "port"))\(middle)/\(port.string(at: "protocol"))"
    }
    return [
      name(object), .string(spec.string(at: "type")), .string(address.isEmpty ? "<none>" : address),
      .string(externalAddress(object)), .string(ports.isEmpty ? "<none>" : ports.commaJoined()),
      CellText.age(object, now: now), .string(SelectorText.labels(spec.stringPairs(at: "selector"))),
    ]
  }

  private static func externalAddress(_ service: JSONValue) -> String {
    let external = service.strings(at: "spec", "externalIPs")
    switch service.string(at: "spec", "type") {
    case "ClusterIP", "NodePort":
      return external.isEmpty ? "<none>" : external.commaJoined()
    case "LoadBalancer":
      let all = loadBalancers(service) + external
      return all.isEmpty ? "<pending>" : all.commaJoined()
    case "ExternalName":
      return service.string(at: "spec", "externalName")
    default:
      return "<unknown>"
    }
  }

  /// The addresses and names by which load balancers are reached, sorted, each once.
  private static func loadBalancers(_ object: JSONValue) -> [String] {
    object.array(at: "status", "loadBalancer", "ingress")
      .map { $0.string(at: "ip").isEmpty ? $0.string(at: "hostname") : $0.string(at: "ip") }
      .filter { !$0.isEmpty }.sortedUnique()
  }

  static func ingress(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    [
      name(object), .string(object.optionalString(at: "spec", "ingressClassName") ?? "<none>"),
      .string(hosts(object)),
      .string(loadBalancers(object).commaJoined()),
      .string(object.array(at: "spec", "tls").isEmpty ? "80" : "80, 443"), CellText.age(object, now: now),
    ]
  }

  /// The first three hosts of the rules; rules after those only count.
  private static func hosts(_ ingress: JSONValue) -> String {
    let rules = ingress.array(at: "spec", "rules")
    var hosts: [String] = []
    var more = false
    for rule in rules {
      if hosts.count == 3 { more = true }
      let host = rule.string(at: "host")
      if !more && !host.isEmpty { hosts.append(host) }
    }
    if hosts.isEmpty { return "*" }
    return more ? "\(hosts.commaJoined()) + \(rules.count - 3) more..." : hosts.commaJoined()
  }

  static func ingressClass(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    var parameters = "<none>"
    if let reference = object.optionalValue(at: "spec", "parameters") {
      let group = reference.optionalString(at: "apiGroup").map { "." + $0 } ?? ""
      parameters = "\(reference.string(at: "kind"))\(group)/\(reference.string(at: "name"))"
    }
    return [
      name(object), .string(object.string(at: "spec", "controller")), .string(parameters),
      CellText.age(object, now: now),
    ]
  }

  static func networkPolicy(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    [
      name(object), .string(CellText.selector(object.value(at: "spec", "podSelector"))),
      CellText.age(object, now: now),
    ]
  }

  static func endpoints(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    [name(object), .string(endpointText(object)), CellText.age(object, now: now)]
  }

  /// The first three addresses with their ports, and how many more there are in all.
  private static func endpointText(_ object: JSONValue) -> String {
    let subsets = object.array(at: "subsets")
    if subsets.isEmpty { return "<none>" }
    var shown: [String] = []
    var count = 0
    for subset in subsets {
      let addresses = subset.array(at: "addresses")
      let ports = subset.array(at: "ports")
      count += addresses.count * max(1, ports.count)
      if ports.isEmpty {
        shown += addresses.prefix(3 - shown.count).map { $0.string(at: "ip") }
      }
      for port in ports where shown.count < 3 {
        shown += addresses.prefix(3 - shown.count).map {
          CellText.hostPort($0.string(at: "ip"), port.int64(at: "port"))
        }
      }
    }
    return count > shown.count ? "\(shown.commaJoined()) + \(count - 3) more..." : shown.commaJoined()
  }

  static func endpointSlice(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let ports = object.array(at: "ports").map { port in
      port.optionalInt64(at: "port").map { "\($0)" } ?? port.optionalString(at: "name") ?? "*"
    }
    let addresses = object.array(at: "endpoints").flatMap { $0.strings(at: "addresses") }
    return [
      name(object), .string(object.string(at: "addressType")),
      .string(CellText.firstThree(ports, none: "<unset>")),
      .string(CellText.firstThree(addresses, none: "<unset>")), CellText.age(object, now: now),
    ]
  }

  static func serviceCIDR(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    [
      name(object), .string(object.strings(at: "spec", "cidrs").commaJoined()),
      CellText.age(object, now: now),
    ]
  }

  static func ipAddress(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    var parent = "<none>"
    if let reference = object.optionalValue(at: "spec", "parentRef") {
      let group = reference.string(at: "group")
      let resource = reference.string(at: "resource") + (group.isEmpty ? "" : ".\(group)")
      let namespace = reference.string(at: "namespace")
      parent =
        resource.lowercased() + (namespace.isEmpty ? "" : "/\(namespace)") + "/"
        + reference.string(at: "name")
    }
    return [name(object), .string(parent)]
  }

  private static func name(_ object: JSONValue) -> JSONValue {
    .string(object.string(at: "metadata", "name"))
  }
}
