internal import KubeObject
internal import KubeSchema
internal import ValidationCore

/// Service: defaults, and what an update may leave out or has to give up when the type changes.
enum ServiceStrategy {
  static let table: [GroupKind: Strategy] = [GroupKind(group: "", kind: "Service"): service]

  private static let service = Strategy.made { rules in
    rules.nameRule = .dnsLabel
    rules.allowsCreateOnUpdate = true
    rules.allowsUnconditionalUpdate = true
    rules.defaults = { fillDefaults(&$0) }
    rules.prepareForCreate = { service, _ in
      service["status"] = ["loadBalancer": [:]]
      ServiceUpdate.normalizeClusterIPs(&service, nil)
      ServiceUpdate.dropInternalTrafficPolicy(&service)
    }
    rules.prepareForUpdate = { new, old, context in
      if context.subresource == "status" {
        StatusStrategy.statusUpdate(&new, old)
        return
      }
      StatusStrategy.keep("status", in: &new, of: old)
      if new.string(at: "spec", "type") != "LoadBalancer" { new.set("status", "loadBalancer", to: [:]) }
      ServiceUpdate.takeAllocated(&new, old)
      ServiceUpdate.normalizeClusterIPs(&new, old)
      ServiceUpdate.dropUnused(&new, old)
      ServiceUpdate.dropInternalTrafficPolicy(&new)
      ServiceUpdate.trimFamilies(&new, old)
    }
    rules.validate = { service, errors, _ in ServiceValidation.check(service, &errors) }
    rules.validateUpdate = { new, old, errors, context in
      if context.subresource == "status" {
        ServiceValidation.checkStatus(new, &errors)
        return
      }
      ServiceAddresses.checkUpdate(new, old, &errors)
      ServiceValidation.checkUpdate(new, old, &errors)
      ServiceValidation.check(new, &errors)
    }
    rules.warnings = { service, _ in ServiceWarnings.of(service) }
  }

  static func fillDefaults(_ service: inout JSONValue) {
    if service["spec"] == nil { service["spec"] = [:] }
    service.updateIfPresent("spec") { spec in
      spec.setDefaultIfEmpty("sessionAffinity", "None")
      if spec.string(at: "sessionAffinity") == "None" { spec.remove("sessionAffinityConfig") }
      if spec.string(at: "sessionAffinity") == "ClientIP",
        !spec.hasValue(at: "sessionAffinityConfig", "clientIP", "timeoutSeconds")
      {
        spec["sessionAffinityConfig"] = ["clientIP": ["timeoutSeconds": 10800]]
      }
      spec.setDefaultIfEmpty("type", "ClusterIP")
      spec.updateEach("ports") { port in
        port.setDefaultIfEmpty("protocol", "TCP")
        let target = port["targetPort"]
        if target == nil || target?.isNull == true || target?.int64 == 0 || target?.string == "" {
          port["targetPort"] = port["port"] ?? 0
        }
      }
      if ServiceTraits.isExternallyAccessible(spec) {
        spec.setDefaultIfEmpty("externalTrafficPolicy", "Cluster")
      }
      if ServiceTraits.needsClusterIP(spec) { spec.setDefault("internalTrafficPolicy", "Cluster") }
      if spec.string(at: "type") == "LoadBalancer" { spec.setDefault("allocateLoadBalancerNodePorts", true) }
    }
    guard service.string(at: "spec", "type") == "LoadBalancer" else { return }
    service.updateIfPresent("status") { status in
      status.updateIfPresent("loadBalancer") { balancer in
        balancer.updateEach("ingress") { ingress in
          if !ingress.string(at: "ip").isEmpty { ingress.setDefault("ipMode", "VIP") }
        }
      }
    }
  }
}

/// What a service's spec says of it.
enum ServiceTraits {
  static func needsClusterIP(_ spec: JSONValue) -> Bool {
    ["ClusterIP", "NodePort", "LoadBalancer"].contains(spec.string(at: "type"))
  }

  static func needsNodePorts(_ spec: JSONValue) -> Bool {
    ["NodePort", "LoadBalancer"].contains(spec.string(at: "type"))
  }

  /// Whether ports that ask for no node port get one. A load balancer can opt out.
  static func allocatesNodePorts(_ spec: JSONValue) -> Bool {
    switch spec.string(at: "type") {
    case "NodePort": true
    case "LoadBalancer": spec.optionalBool(at: "allocateLoadBalancerNodePorts") ?? true
    default: false
    }
  }

  static func needsHealthCheckPort(_ spec: JSONValue) -> Bool {
    spec.string(at: "type") == "LoadBalancer" && spec.string(at: "externalTrafficPolicy") == "Local"
  }

  static func isExternallyAccessible(_ spec: JSONValue) -> Bool {
    needsNodePorts(spec) || (spec.string(at: "type") == "ClusterIP" && !spec.array(at: "externalIPs").isEmpty)
  }

  static func isHeadless(_ spec: JSONValue) -> Bool {
    let addresses = spec.strings(at: "clusterIPs")
    return addresses == ["None"] || (addresses.isEmpty && spec.string(at: "clusterIP") == "None")
  }
}

/// What a service keeps of its former self: addresses and ports the server gave it and the client didn't
/// repeat, and not those its new type has no use for.
enum ServiceUpdate {
  static func takeAllocated(_ new: inout JSONValue, _ old: JSONValue) {
    let before = old.value(at: "spec")
    new.updateIfPresent("spec") { spec in
      if ServiceTraits.needsClusterIP(before) && ServiceTraits.needsClusterIP(spec) {
        if !spec.hasValue(at: "ipFamilyPolicy") { spec["ipFamilyPolicy"] = before["ipFamilyPolicy"] }
        if spec.string(at: "clusterIP").isEmpty { spec["clusterIP"] = before["clusterIP"] }
        if spec.array(at: "clusterIPs").isEmpty,
          spec.string(at: "clusterIP") == before.string(at: "clusterIP")
        {
          spec["clusterIPs"] = before["clusterIPs"]
        }
      }
      if ServiceTraits.allocatesNodePorts(before) && ServiceTraits.allocatesNodePorts(spec) {
        takeNodePorts(&spec, before)
      }
      if ServiceTraits.needsHealthCheckPort(before) && ServiceTraits.needsHealthCheckPort(spec),
        spec.int64(at: "healthCheckNodePort") == 0
      {
        spec["healthCheckNodePort"] = before["healthCheckNodePort"]
      }
    }
  }

  /// A port without a node port keeps the one that the port of its name had, unless another port asks for it.
  /// Ports that shared a node port, as TCP and UDP can, go on sharing it.
  private static func takeNodePorts(_ spec: inout JSONValue, _ before: JSONValue) {
    var byName: [ExactText: Int64] = [:]
    for port in before.array(at: "ports") {
      byName[ExactText(port.string(at: "name"))] = port.int64(at: "nodePort")
    }
    let requested = nodePorts(spec)
    spec.updateEach("ports") { port in
      guard port.int64(at: "nodePort") == 0, let former = byName[ExactText(port.string(at: "name"))],
        former != 0, !requested.contains(former)
      else { return }
      port["nodePort"] = .integer(former)
    }
  }

  /// Brings `clusterIPs` in line with `clusterIP` where the client wrote one of them alone.
  static func normalizeClusterIPs(_ service: inout JSONValue, _ old: JSONValue?) {
    service.updateIfPresent("spec") { spec in
      let address = spec.string(at: "clusterIP")
      guard let old else {
        if !address.isEmpty && spec.array(at: "clusterIPs").isEmpty {
          spec["clusterIPs"] = [.string(address)]
        }
        return
      }
      let before = old.value(at: "spec")
      let former = before.string(at: "clusterIP")
      if !before.array(at: "clusterIPs").isEmpty && spec.array(at: "clusterIPs").isEmpty && former == address
      {
        spec["clusterIPs"] = before["clusterIPs"]
      }
      guard former != address, JSONValue.areEquivalent(spec["clusterIPs"], before["clusterIPs"]) else {
        return
      }
      if !former.isEmpty && address.isEmpty {
        spec.remove("clusterIPs")
      } else {
        spec["clusterIPs"] = [.string(address)]
      }
    }
  }

  /// Drops what only the old type could have, where the client left it as it was.
  static func dropUnused(_ new: inout JSONValue, _ old: JSONValue) {
    let before = old.value(at: "spec")
    new.updateIfPresent("spec") { spec in
      func same(_ field: String) -> Bool { JSONValue.areEquivalent(spec[field], before[field]) }
      func lost(_ need: (JSONValue) -> Bool) -> Bool { need(before) && !need(spec) }
      if lost(ServiceTraits.needsClusterIP) {
        if same("clusterIP") && same("clusterIPs") {
          spec.remove("clusterIP")
          spec.remove("clusterIPs")
        }
        if same("ipFamilies") { spec.remove("ipFamilies") }
        if same("ipFamilyPolicy") { spec.remove("ipFamilyPolicy") }
      }
      // The same update may remove or add ports. Only a node port that is new is the client's own mistake.
      if lost(ServiceTraits.needsNodePorts) && nodePorts(spec).isSubset(of: nodePorts(before)) {
        spec.updateEach("ports") { $0.remove("nodePort") }
      }
      if lost(ServiceTraits.needsHealthCheckPort) && same("healthCheckNodePort") {
        spec.remove("healthCheckNodePort")
      }
      let isBalanced: (JSONValue) -> Bool = { $0.string(at: "type") == "LoadBalancer" }
      if lost(isBalanced) {
        for field in ["allocateLoadBalancerNodePorts", "loadBalancerClass"] where same(field) {
          spec.remove(field)
        }
      }
      if lost(ServiceTraits.isExternallyAccessible) && same("externalTrafficPolicy") {
        spec.remove("externalTrafficPolicy")
      }
    }
  }

  /// An ExternalName service never shows this policy. An invalid one stays for validation to refuse.
  static func dropInternalTrafficPolicy(_ service: inout JSONValue) {
    guard service.string(at: "spec", "type") == "ExternalName",
      ["Cluster", "Local"].contains(service.string(at: "spec", "internalTrafficPolicy"))
    else { return }
    service.remove("spec", "internalTrafficPolicy")
  }

  private static func nodePorts(_ spec: JSONValue) -> Set<Int64> {
    Set(spec.array(at: "ports").map { $0.int64(at: "nodePort") }).subtracting([0])
  }

  /// A service that goes back to one family gives up its second address, if it was left as it was.
  static func trimFamilies(_ new: inout JSONValue, _ old: JSONValue) {
    let before = old.value(at: "spec")
    new.updateIfPresent("spec") { spec in
      guard spec.string(at: "type") != "ExternalName", spec.string(at: "ipFamilyPolicy") == "SingleStack"
      else { return }
      for field in ["clusterIPs", "ipFamilies"] {
        let values = spec.array(at: field)
        if values.count == 2, JSONValue.areEquivalent(spec[field], before[field]) {
          spec[field] = .array([values[0]])
        }
      }
    }
  }
}
