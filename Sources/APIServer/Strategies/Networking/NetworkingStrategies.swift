internal import KubeObject
internal import KubePatch
internal import KubeSchema
internal import ValidationCore

/// Ingress, IngressClass, NetworkPolicy, IPAddress, ServiceCIDR.
enum NetworkingStrategies {
  static let table: [GroupKind: Strategy] = [
    GroupKind(group: group, kind: "Ingress"): ingress,
    GroupKind(group: group, kind: "IngressClass"): ingressClass,
    GroupKind(group: group, kind: "NetworkPolicy"): networkPolicy,
    GroupKind(group: group, kind: "IPAddress"): ipAddress,
    GroupKind(group: group, kind: "ServiceCIDR"): serviceCIDR,
  ]
  private static let group = "networking.k8s.io"

  private static let ingress = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.separateStatus()
    rules.validate = { object, errors, _ in
      IngressValidation.check(object, &errors)
      IngressValidation.checkClassAnnotation(object, &errors)
    }
    rules.validateUpdate = { new, _, errors, context in
      if context.subresource == "status" {
        let path = FieldPath("status").child("loadBalancer").child("ingress")
        LoadBalancerStatus.check(new.array(at: "status", "loadBalancer", "ingress"), path, &errors)
      } else {
        IngressValidation.check(new, &errors)
      }
    }
  }

  private static let ingressClass = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.separateStatus()
    rules.defaults = { object in
      object.updateIfPresent("spec") { spec in
        spec.updateIfPresent("parameters") { $0.setDefault("scope", "Cluster") }
      }
    }
    rules.validate = { object, errors, _ in IngressValidation.checkClass(object, &errors) }
    rules.validateUpdate = { new, old, errors, _ in
      let path = FieldPath("spec").child("controller")
      Checks.unchanged(new.at("spec", "controller"), old.at("spec", "controller"), path, &errors)
      IngressValidation.checkClass(new, &errors)
    }
  }

  private static let networkPolicy = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.separateStatus()
    rules.defaults = { NetworkPolicyValidation.fillDefaults(&$0) }
    rules.validateBoth { NetworkPolicyValidation.check($0, &$1) }
    rules.warnings = { policy, _ in NetworkPolicyValidation.warnings(policy) }
  }

  private static let ipAddress = Strategy.made { rules in
    rules.nameRule = .pathSegment
    rules.prepareForUpdate = { _, _, _ in }
    rules.validate = { object, errors, _ in
      AddressValidation.checkName(object, &errors)
      AddressValidation.checkParent(object, &errors)
    }
    rules.validateUpdate = { new, old, errors, _ in
      let path = FieldPath("spec").child("parentRef")
      Checks.unchanged(new.at("spec", "parentRef"), old.at("spec", "parentRef"), path, &errors)
    }
  }

  private static let serviceCIDR = Strategy.made { rules in
    rules.separateStatus(generation: false, statusKeepsMetadata: true)
    rules.resetFields = { $1 == "status" ? $0.without(["metadata"]) : $0 }
    rules.validate = { object, errors, _ in AddressValidation.checkRanges(object, &errors) }
    rules.validateUpdate = { new, old, errors, context in
      if context.subresource == "status" { return }
      AddressValidation.checkRangesUpdate(new, old, &errors)
    }
  }
}

/// Cluster addresses as objects, and the ranges they are taken from (KEP-1880).
enum AddressValidation {
  static func checkName(_ object: JSONValue, _ errors: inout FieldErrors) {
    Checks.canonicalAddress(object.name, FieldPath("metadata").child("name"), &errors)
  }

  static func checkParent(_ object: JSONValue, _ errors: inout FieldErrors) {
    let path = FieldPath("spec").child("parentRef")
    guard let parent = object.optionalValue(at: "spec", "parentRef") else {
      errors.required(path, "")
      return
    }
    for field in ["resource", "name"] where parent.string(at: field).isEmpty {
      errors.required(path.child(field), "")
    }
    let group = parent.string(at: "group")
    if !group.isEmpty { Checks.subdomain(group, path.child("group"), &errors) }
    for field in ["resource", "name", "namespace"] {
      let text = parent.string(at: field)
      if !text.isEmpty { Checks.messages(NameRules.pathSegment(text), of: text, path.child(field), &errors) }
    }
  }

  static func checkRanges(_ object: JSONValue, _ errors: inout FieldErrors) {
    let path = FieldPath("spec").child("cidrs")
    let ranges = object.strings(at: "spec", "cidrs")
    if ranges.isEmpty {
      errors.required(path, "at least one CIDR required")
      return
    }
    if ranges.count > 2 {
      errors.invalid(path, object.value(at: "spec", "cidrs"), "may only hold up to 2 values")
    }
    let parsed = ranges.compactMap { CIDR($0) }
    if ranges.count == 2, parsed.count == 2, parsed[0].address.isIPv6 == parsed[1].address.isIPv6 {
      errors.invalid(
        path, object.value(at: "spec", "cidrs"),
        "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/96")
    }
    for (index, range) in ranges.enumerated() {
      Checks.canonicalCIDR(range, path.index(index), &errors)
    }
  }

  /// Ranges stay, but a second one of the other family may be added.
  static func checkRangesUpdate(_ new: JSONValue, _ old: JSONValue, _ errors: inout FieldErrors) {
    let path = FieldPath("spec").child("cidrs")
    let after = new.strings(at: "spec", "cidrs")
    let before = old.strings(at: "spec", "cidrs")
    if before.count == 1 && after.count == 2 && before[0] == after[0] {
      checkRanges(new, &errors)
      return
    }
    if after.count != before.count {
      errors.invalid(path, new.value(at: "spec", "cidrs"), Checks.immutable)
      return
    }
    for (index, range) in after.enumerated() where range != before[index] {
      errors.invalid(path.index(index), .string(range), Checks.immutable)
    }
  }
}
