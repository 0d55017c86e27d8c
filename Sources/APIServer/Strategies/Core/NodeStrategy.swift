internal import KubeObject
internal import KubeSchema
internal import ValidationCore

/// Node: what its kubelet registers, and what may be changed of it later.
enum NodeStrategy {
  static let table: [GroupKind: Strategy] = [GroupKind(group: "", kind: "Node"): node]

  private static let node = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.defaults = { fillDefaults(&$0) }
    rules.prepareForUpdate = { new, old, context in
      if context.subresource == "status" {
        StatusStrategy.statusUpdate(&new, old)
      } else {
        StatusStrategy.keep("status", in: &new, of: old)
      }
    }
    rules.validate = { node, errors, _ in check(node, &errors) }
    rules.warnings = { node, _ in warnings(node) }
    rules.validateUpdate = { new, old, errors, _ in
      checkUpdate(new, old, &errors)
      check(new, &errors)
    }
  }

  /// What is allocatable is all there is, unless the kubelet says otherwise; the two forms of pod CIDRs
  /// agree.
  private static func fillDefaults(_ node: inout JSONValue) {
    node.updateIfPresent("status") { status in
      if let capacity = status["capacity"], !status.hasValue(at: "allocatable") {
        status["allocatable"] = capacity
      }
    }
    node.updateIfPresent("spec") { spec in
      let one = spec.string(at: "podCIDR")
      let all = spec.strings(at: "podCIDRs")
      if !one.isEmpty && all.first != one { spec["podCIDRs"] = [.string(one)] }
      if let first = all.first, one.isEmpty { spec["podCIDR"] = .string(first) }
    }
  }

  private static func check(_ node: JSONValue, _ errors: inout FieldErrors) {
    let spec = FieldPath("spec")
    checkTaints(node.array(at: "spec", "taints"), spec.child("taints"), &errors)
    let ranges = node.strings(at: "spec", "podCIDRs")
    for (index, range) in ranges.enumerated() {
      Checks.cidr(range, spec.child("podCIDRs").index(index), &errors)
    }
    if ranges.count > 1 {
      let parsed = ranges.compactMap { CIDR($0) }
      if ranges.count > 2 || (parsed.count == 2 && parsed[0].address.isIPv6 == parsed[1].address.isIPv6) {
        errors.invalid(
          spec.child("podCIDRs"), node.value(at: "spec", "podCIDRs"),
          "may specify no more than one CIDR for each IP family")
      }
    }
    checkDeclaredFeatures(node.strings(at: "status", "declaredFeatures"), &errors)
    if let swap = node.optionalInt64(at: "status", "nodeInfo", "swap", "capacity"), swap <= 0 {
      errors.invalid(
        FieldPath("metadata").child("nodeSwapStatus", "capacity"), .integer(swap), "must be greater than zero"
      )
    }
    for field in ["capacity", "allocatable"] {
      for (name, text) in node.stringPairs(at: "status", field) {
        guard let amount = Quantity(text) else { continue }
        Checks.notNegative(quantity: amount, FieldPath("status").child(field).key(name), &errors)
      }
    }
  }

  /// The features that a kubelet declares (KEP-5328) are a sorted set of names such as `Feature/subFeature`.
  private static func checkDeclaredFeatures(_ features: [String], _ errors: inout FieldErrors) {
    let path = FieldPath("status").child("declaredFeatures")
    for (index, feature) in features.enumerated() {
      let isWellFormed =
        feature.first?.isUppercase == true
        && feature.split(separator: "/", omittingEmptySubsequences: false).allSatisfy { segment in
          segment.first?.isLetter == true && segment.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) }
        }
      if feature.utf8.count > 253 || !isWellFormed {
        errors.invalid(
          path.index(index), .string(feature),
          "invalid feature name \(goQuoted(feature)): must start with an UpperCamelCase segment, have only "
            + "alphanumeric segments separated by '/', and be no more than 253 characters")
      }
      guard index > 0 else { continue }
      if exactly(feature, features[index - 1]) {
        errors.duplicate(path.index(index), .string(feature))
      } else if ExactText(feature) < ExactText(features[index - 1]) {
        errors.invalid(path.index(index), .string(feature), "list must be sorted alphabetically")
      }
    }
  }

  private static func warnings(_ node: JSONValue) -> [String] {
    var warnings: [String] = []
    if node.hasValue(at: "spec", "configSource") {
      warnings.append("spec.configSource: the feature is removed")
    }
    if !node.isEmpty(at: "spec", "externalID") {
      warnings.append("spec.externalID: this field is deprecated, and is unused by Kubernetes")
    }
    return warnings
      + AddressWarnings.cidrs(node.strings(at: "spec", "podCIDRs"), FieldPath("spec").child("podCIDRs"))
  }

  static func checkTaints(_ taints: [JSONValue], _ path: FieldPath, _ errors: inout FieldErrors) {
    var seen: Set<ExactText> = []
    for (index, taint) in taints.enumerated() {
      let path = path.index(index)
      let key = taint.string(at: "key")
      let value = taint.string(at: "value")
      let effect = taint.string(at: "effect")
      Checks.qualifiedName(key, path.child("key"), &errors)
      let messages = NameRules.labelValue(value)
      if !messages.isEmpty {
        errors.invalid(path.child("value"), .string(value), messages.joined(separator: ";"))
      }
      Checks.requiredOneOf(
        effect, ["NoSchedule", "PreferNoSchedule", "NoExecute"], path.child("effect"), &errors)
      if !seen.insert(ExactText("\(effect)/\(key)")).inserted {
        errors.duplicate(path, taint, "taints must be unique by key and effect pair")
      }
    }
  }

  private static func checkUpdate(_ new: JSONValue, _ old: JSONValue, _ errors: inout FieldErrors) {
    let spec = FieldPath("spec")
    var seen: Set<ExactText> = []
    for (index, address) in new.array(at: "status", "addresses").enumerated() {
      let text = "\(address.string(at: "type"))/\(address.string(at: "address"))"
      if !seen.insert(ExactText(text)).inserted {
        errors.duplicate(FieldPath("status").child("addresses").index(index), address)
      }
    }
    let ranges = old.value(at: "spec", "podCIDRs")
    if !ranges.isNull && !JSONValue.areEquivalent(ranges, new.at("spec", "podCIDRs")) {
      errors.forbidden(
        spec.child("podCIDRs"), "node updates may not change podCIDR except from \"\" to valid")
    }
    let provider = old.string(at: "spec", "providerID")
    if !provider.isEmpty && provider != new.string(at: "spec", "providerID") {
      errors.forbidden(
        spec.child("providerID"), "node updates may not change providerID except from \"\" to valid")
    }
    let mutable = ["unschedulable", "taints", "providerID", "podCIDR", "podCIDRs", "configSource"]
    var after = new.value(at: "spec")
    var before = old.value(at: "spec")
    for field in mutable {
      after.remove(field)
      before.remove(field)
    }
    if !JSONValue.areEquivalent(after, before) {
      errors.forbidden(
        FieldPath(""),
        "node updates may only change labels, taints, or capacity (or configSource, if the "
          + "DynamicKubeletConfig feature gate is enabled)")
    }
  }
}
