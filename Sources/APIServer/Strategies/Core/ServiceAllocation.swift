package import KubeObject
internal import ValidationCore

/// What the registry asks of a service before and after it gives out addresses and ports. Giving them out,
/// safely among replicas, is the registry's own work; nothing here knows which are free.
package enum ServiceAllocation {
  /// The families of the cluster's service network, the first one the default: ["IPv4"], ["IPv4", "IPv6"], ….
  package struct Families: Sendable {
    package let names: [String]
    package init(_ names: [String]) { self.names = names }
    var isDual: Bool { names.count > 1 }
  }

  /// A port that wants a node port: its place in `spec.ports`, and the number the client asks for, if any.
  package struct NodePortRequest: Sendable, Equatable {
    package let index: Int
    package let transport: String
    package let port: Int64
    package let wanted: Int64?
  }

  /// Decides policy and families of a service before addresses are given out, as the cluster's families
  /// allow, and puts them into it. Run after defaults and preparation, on creation and update.
  package static func decideFamilies(
    _ service: inout JSONValue, old: JSONValue?, families: Families
  ) -> [FieldError] {
    let spec = service.value(at: "spec")
    guard ServiceTraits.needsClusterIP(spec) else { return [] }
    if let old, isUnchangedPreference(spec, old.value(at: "spec")) { return [] }
    var malformed = FieldErrors()
    ServiceAddresses.check(service, &malformed)
    if !malformed.isEmpty { return malformed.errors }

    let addresses = spec.strings(at: "clusterIPs")
    let isUnmanagedHeadless = addresses.first == "None" && spec.isEmpty(at: "selector")
    let policy =
      spec.optionalString(at: "ipFamilyPolicy") ?? (isUnmanagedHeadless ? "RequireDualStack" : "SingleStack")
    var chosen = spec.strings(at: "ipFamilies")
    var errors = policyConflicts(policy, spec, old: old?["spec"])
    let path = FieldPath("spec")
    for (index, address) in addresses.enumerated() where index >= chosen.count && address != "None" {
      let family = IPAddress(address)?.isIPv6 == true ? "IPv6" : "IPv4"
      if families.names.contains(family) {
        chosen.append(family)
      } else {
        errors.append(
          .invalid(
            path.child("clusterIPs").index(index), spec.value(at: "clusterIPs"),
            "\(family) is not configured on this cluster"))
      }
    }
    if !errors.isEmpty { return errors }
    // Without a selector and an address, a service depends on nothing in the cluster's network.
    if !isUnmanagedHeadless {
      errors = clusterConflicts(policy, chosen, families)
      if !errors.isEmpty { return errors }
    }
    if chosen.isEmpty { chosen = Array(families.names.prefix(1)) }
    if policy != "SingleStack" && chosen.count == 1 && (families.isDual || isUnmanagedHeadless) {
      chosen.append(other(than: chosen[0]))
    }
    write(policy, chosen, into: &service)
    return []
  }

  /// A second address or family needs a dual-stack policy, and only SingleStack releases it again.
  private static func policyConflicts(_ policy: String, _ spec: JSONValue, old: JSONValue?) -> [FieldError] {
    let lists = [("clusterIPs", "cluster IP", "cluster IPs"), ("ipFamilies", "IP family", "IP families")]
    return lists.compactMap { field, singular, plural in
      let count = spec.array(at: field).count
      if policy == "SingleStack", count == 2 {
        return invalid(
          policy, "must be 'RequireDualStack' or 'PreferDualStack' when multiple \(plural) are specified")
      }
      if policy != "SingleStack", count > 0, count < old?.array(at: field).count ?? 0 {
        return invalid(policy, "must be 'SingleStack' to release the secondary \(singular)")
      }
      return nil
    }
  }

  private static func clusterConflicts(_ policy: String, _ chosen: [String], _ families: Families)
    -> [FieldError]
  {
    var errors: [FieldError] = []
    if policy == "RequireDualStack" && !families.isDual {
      errors.append(invalid(policy, "this cluster is not configured for dual-stack services"))
    }
    for (index, family) in chosen.enumerated() where !families.names.contains(family) {
      errors.append(
        .invalid(
          FieldPath("spec").child("ipFamilies").index(index), .string(family),
          "not configured on this cluster"))
    }
    return errors
  }

  private static func invalid(_ policy: String, _ why: String) -> FieldError {
    .invalid(FieldPath("spec").child("ipFamilyPolicy"), .string(policy), why)
  }

  /// A service that only prefers two families is not changed by a cluster that gained or lost one, as long as
  /// its own choice stays.
  private static func isUnchangedPreference(_ new: JSONValue, _ old: JSONValue) -> Bool {
    guard new.string(at: "type") == old.string(at: "type"),
      new.string(at: "ipFamilyPolicy") == "PreferDualStack",
      old.string(at: "ipFamilyPolicy") == "PreferDualStack", !new.isEmpty(at: "ipFamilies")
    else { return false }
    return JSONValue.areEquivalent(new["clusterIPs"], old["clusterIPs"])
      && JSONValue.areEquivalent(new["ipFamilies"], old["ipFamilies"])
  }

  private static func other(than family: String) -> String { family == "IPv6" ? "IPv4" : "IPv6" }

  private static func write(_ policy: String, _ families: [String], into service: inout JSONValue) {
    service.updateIfPresent("spec") { spec in
      spec["ipFamilyPolicy"] = .string(policy)
      spec["ipFamilies"] = .array(families.map { .string($0) })
    }
  }

  /// Whether the service has cluster IPs, "None" included.
  package static func needsClusterIPs(_ service: JSONValue) -> Bool {
    ServiceTraits.needsClusterIP(service.value(at: "spec"))
  }

  package static func isHeadless(_ service: JSONValue) -> Bool {
    ServiceTraits.isHeadless(service.value(at: "spec"))
  }

  /// For each family of the service in turn: the address it asks for or has, nil where one must be chosen.
  /// Empty for a headless service and for one of type ExternalName.
  package static func addressRequests(_ service: JSONValue) -> [(family: String, wanted: String?)] {
    let spec = service.value(at: "spec")
    guard ServiceTraits.needsClusterIP(spec), !ServiceTraits.isHeadless(spec) else { return [] }
    let addresses = spec.strings(at: "clusterIPs")
    return spec.strings(at: "ipFamilies").enumerated().map { index, family in
      (family, index < addresses.count && !addresses[index].isEmpty ? addresses[index] : nil)
    }
  }

  /// Writes the addresses given out, the first also as `clusterIP`.
  package static func write(addresses: [String], into service: inout JSONValue) {
    guard let first = addresses.first else { return }
    service.updateIfPresent("spec") { spec in
      spec["clusterIP"] = .string(first)
      spec["clusterIPs"] = .array(addresses.map { .string($0) })
    }
  }

  /// The ports that are to have a node port; none where the service is told not to allocate them, save those
  /// that ask for a number.
  package static func nodePortRequests(_ service: JSONValue) -> [NodePortRequest] {
    let spec = service.value(at: "spec")
    guard ServiceTraits.needsNodePorts(spec) else { return [] }
    let allocates = ServiceTraits.allocatesNodePorts(spec)
    return spec.array(at: "ports").enumerated().compactMap { index, port in
      let number = port.int64(at: "nodePort")
      guard allocates || number != 0 else { return nil }
      return NodePortRequest(
        index: index, transport: port.string(at: "protocol"), port: port.int64(at: "port"),
        wanted: number == 0 ? nil : number)
    }
  }

  /// Writes allocated node ports, by their places in `spec.ports`.
  package static func write(nodePorts: [Int: Int64], into service: inout JSONValue) {
    service.updateIfPresent("spec") { spec in
      var index = 0
      spec.updateEach("ports") { port in
        if let nodePort = nodePorts[index] { port["nodePort"] = .integer(nodePort) }
        index += 1
      }
    }
  }

  /// Whether the service needs a port for health checks of its own, and the one it asks for or has.
  package static func healthCheckPort(_ service: JSONValue) -> (isNeeded: Bool, wanted: Int64?) {
    let spec = service.value(at: "spec")
    let number = spec.int64(at: "healthCheckNodePort")
    return (ServiceTraits.needsHealthCheckPort(spec), number == 0 ? nil : number)
  }

  /// All that a stored service holds, to be set free or marked as taken: addresses, and node ports by
  /// transport.
  package static func held(_ service: JSONValue) -> (addresses: [String], nodePorts: [NodePortRequest]) {
    let spec = service.value(at: "spec")
    var ports =
      ServiceTraits.needsNodePorts(spec)
      ? nodePortRequests(service).filter { $0.wanted != nil } : []
    if let health = healthCheckPort(service).wanted {
      ports.append(NodePortRequest(index: -1, transport: "TCP", port: 0, wanted: health))
    }
    let addresses =
      ServiceTraits.needsClusterIP(spec) && !ServiceTraits.isHeadless(spec)
      ? spec.strings(at: "clusterIPs") : []
    return (addresses, ports)
  }
}
