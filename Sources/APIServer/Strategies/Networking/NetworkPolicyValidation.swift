internal import KubeObject
internal import ValidationCore

/// Network policies: selectors, peers and ports.
enum NetworkPolicyValidation {
  static func fillDefaults(_ policy: inout JSONValue) {
    if policy["spec"] == nil { policy["spec"] = [:] }
    policy.updateIfPresent("spec") { spec in
      if spec.isEmpty(at: "policyTypes") {
        spec["policyTypes"] = spec.isEmpty(at: "egress") ? ["Ingress"] : ["Ingress", "Egress"]
      }
      for direction in ["ingress", "egress"] {
        spec.updateEach(direction) { rule in
          rule.updateEach("ports") { $0.setDefault("protocol", "TCP") }
        }
      }
    }
  }

  static func check(_ policy: JSONValue, _ errors: inout FieldErrors) {
    let spec = FieldPath("spec")
    let values = policy.value(at: "spec")
    Checks.labelSelector(values.value(at: "podSelector"), spec.child("podSelector"), &errors)
    for (direction, peers) in [("ingress", "from"), ("egress", "to")] {
      for (index, rule) in values.array(at: direction).enumerated() {
        let path = spec.child(direction).index(index)
        for (index, port) in rule.array(at: "ports").enumerated() {
          check(port: port, path.child("ports").index(index), &errors)
        }
        for (index, peer) in rule.array(at: peers).enumerated() {
          check(peer: peer, path.child(peers).index(index), &errors)
        }
      }
    }
    let types = values.strings(at: "policyTypes")
    let path = spec.child("policyTypes")
    if types.count > 2 {
      errors.invalid(path, values.value(at: "policyTypes"), "may not specify more than two policyTypes")
      return
    }
    for (index, type) in types.enumerated() {
      Checks.oneOf(type, ["Egress", "Ingress"], path.index(index), &errors)
    }
  }

  static func warnings(_ policy: JSONValue) -> [String] {
    var warnings: [String] = []
    for (direction, peers) in [("ingress", "from"), ("egress", "to")] {
      for (index, rule) in policy.array(at: "spec", direction).enumerated() {
        let path = FieldPath("spec").child(direction).index(index).child(peers)
        for (index, peer) in rule.array(at: peers).enumerated() {
          let path = path.index(index).child("ipBlock")
          warnings += AddressWarnings.cidr(peer.string(at: "ipBlock", "cidr"), path.child("cidr"))
          warnings += AddressWarnings.cidrs(peer.strings(at: "ipBlock", "except"), path.child("except"))
        }
      }
    }
    return warnings
  }

  private static func check(port: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    if let transport = port.optionalString(at: "protocol") {
      Checks.oneOf(transport, Checks.protocols, path.child("protocol"), &errors)
    }
    let end = port.optionalInt64(at: "endPort")
    let endPath = path.child("endPort")
    guard let first = port.optionalValue(at: "port") else {
      if let end {
        errors.invalid(endPath, .integer(end), "may not be specified when `port` is not specified")
      }
      return
    }
    Checks.portOrName(first, path.child("port"), &errors)
    guard let end else { return }
    if let number = first.int64 {
      if end < number { errors.invalid(endPath, .integer(end), "must be greater than or equal to `port`") }
      Checks.portNumber(end, endPath, &errors)
    } else {
      errors.invalid(endPath, .integer(end), "may not be specified when `port` is non-numeric")
    }
  }

  private static func check(peer: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    var count = 0
    for field in ["podSelector", "namespaceSelector"] {
      guard let selector = peer.optionalValue(at: field) else { continue }
      count += 1
      Checks.labelSelector(selector, path.child(field), &errors)
    }
    if let block = peer.optionalValue(at: "ipBlock") {
      count += 1
      check(block: block, path.child("ipBlock"), &errors)
      if count > 1 { errors.forbidden(path, "may not specify both ipBlock and another peer") }
    }
    if count == 0 { errors.required(path, "must specify a peer") }
  }

  private static func check(block: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let range = block.string(at: "cidr")
    if range.isEmpty {
      errors.required(path.child("cidr"), "")
      return
    }
    Checks.cidr(range, path.child("cidr"), &errors)
    guard let outer = CIDR(range) else { return }
    for (index, except) in block.strings(at: "except").enumerated() {
      let path = path.child("except").index(index)
      Checks.cidr(except, path, &errors)
      guard let inner = CIDR(except) else { continue }
      if !outer.contains(inner.network) || inner.prefix <= outer.prefix {
        errors.invalid(path, .string(except), "must be a strict subset of `cidr`")
      }
    }
  }
}
