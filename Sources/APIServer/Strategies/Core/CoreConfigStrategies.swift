internal import KubeObject
internal import KubeSchema
internal import ValidationCore

/// ConfigMap, Secret, Namespace, LimitRange, ResourceQuota, Endpoints, ComponentStatus, Binding.
enum CoreConfigStrategies {
  static let table: [GroupKind: Strategy] = [
    GroupKind(group: "", kind: "ConfigMap"): configMap,
    GroupKind(group: "", kind: "Secret"): secret,
    GroupKind(group: "", kind: "Namespace"): namespace,
    GroupKind(group: "", kind: "LimitRange"): limitRange,
    GroupKind(group: "", kind: "ResourceQuota"): resourceQuota,
    GroupKind(group: "", kind: "Endpoints"): endpoints,
    GroupKind(group: "", kind: "ComponentStatus"): .plain,
    GroupKind(group: "", kind: "Binding"): binding,
  ]

  private static let configMap = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.validate = { object, errors, _ in ConfigMapValidation.check(object, &errors) }
    rules.validateUpdate = { new, old, errors, _ in
      ConfigMapValidation.checkImmutable(new, old, ["data", "binaryData"], &errors)
      ConfigMapValidation.check(new, &errors)
    }
  }

  private static let secret = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.defaults = { secret in
      secret.setDefaultIfEmpty("type", "Opaque")
      SecretValidation.foldStringData(&secret)
    }
    rules.validate = { object, errors, _ in SecretValidation.check(object, &errors) }
    rules.warnings = { secret, _ in SecretValidation.warnings(secret) }
    rules.validateUpdate = { new, old, errors, _ in
      Checks.unchanged(new["type"], old["type"], FieldPath("type"), &errors)
      ConfigMapValidation.checkImmutable(new, old, ["data"], &errors)
      SecretValidation.check(new, &errors)
    }
  }

  private static let namespace = Strategy.made { rules in
    rules.nameRule = .dnsLabel
    rules.allowsUnconditionalUpdate = true
    rules.defaults = { namespace in
      namespace.updateIfPresent("status") { $0.setDefaultIfEmpty("phase", "Active") }
      let name = namespace.string(at: "metadata", "name")
      if !name.isEmpty {
        namespace.set("metadata", "labels", NamespaceValidation.nameLabel, to: .string(name))
      }
    }
    rules.prepareForCreate = { namespace, context in NamespaceValidation.prepare(&namespace, context) }
    rules.prepareForUpdate = { new, old, context in
      switch context.subresource {
      case "finalize": StatusStrategy.keep("status", in: &new, of: old)
      case "status": StatusStrategy.statusUpdate(&new, old)
      default:
        StatusStrategy.keep("status", in: &new, of: old)
        if let finalizers = old.at("spec", "finalizers") {
          new.set("spec", "finalizers", to: finalizers)
        } else {
          new.remove("spec", "finalizers")
        }
      }
    }
    rules.validate = { object, errors, _ in NamespaceValidation.checkFinalizers(object, &errors) }
    rules.validateUpdate = { new, _, errors, context in
      switch context.subresource {
      case "status": NamespaceValidation.checkPhase(new, &errors)
      case "finalize": NamespaceValidation.checkFinalizers(new, &errors)
      default: break
      }
    }
  }

  private static let limitRange = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.allowsCreateOnUpdate = true
    rules.defaults = { LimitRangeValidation.fillDefaults(&$0) }
    rules.validateBoth { LimitRangeValidation.check($0, &$1) }
  }

  private static let resourceQuota = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.separateStatus(generation: false)
    rules.validate = { object, errors, _ in QuotaValidation.check(object, &errors) }
    rules.warnings = { quota, old in old == nil ? QuotaValidation.warnings(quota) : [] }
    rules.validateUpdate = { new, old, errors, context in
      if context.subresource == "status" {
        QuotaValidation.checkStatus(new, &errors)
        return
      }
      QuotaValidation.check(new, &errors)
      let path = FieldPath("spec").child("scopes")
      if Set(new.strings(at: "spec", "scopes")) != Set(old.strings(at: "spec", "scopes")) {
        errors.invalid(path, new.value(at: "spec", "scopes"), Checks.immutable)
      }
    }
  }

  private static let endpoints = Strategy.made { rules in
    rules.allowsCreateOnUpdate = true
    rules.allowsUnconditionalUpdate = true
    rules.defaults = { endpoints in
      endpoints.updateEach("subsets") { $0.updateEach("ports") { $0.setDefaultIfEmpty("protocol", "TCP") } }
    }
    rules.validateBoth { EndpointsValidation.check($0, &$1) }
    rules.warnings = { endpoints, _ in EndpointsValidation.warnings(endpoints) }
  }

  private static let binding = Strategy.made { rules in
    rules.validate = { binding, errors, _ in
      let target = FieldPath("target")
      let kind = binding.string(at: "target", "kind")
      if !kind.isEmpty && kind != "Node" {
        errors.notSupported(target.child("kind"), .string(kind), ["Node", "<empty>"])
      }
      if binding.string(at: "target", "name").isEmpty { errors.required(target.child("name"), "") }
    }
  }
}

/// What namespaces begin with, and what may be in them.
enum NamespaceValidation {
  /// Every namespace carries its name as a label, so that selectors can name one (KEP-2161).
  static let nameLabel = "kubernetes.io/metadata.name"

  static func prepare(_ namespace: inout JSONValue, _ context: StrategyContext) {
    namespace["status"] = ["phase": "Active"]
    var finalizers = namespace.array(at: "spec", "finalizers")
    if !finalizers.contains("kubernetes") { finalizers.append("kubernetes") }
    namespace.set("spec", "finalizers", to: .array(finalizers))
    let name = namespace.string(at: "metadata", "name")
    if !name.isEmpty { namespace.set("metadata", "labels", nameLabel, to: .string(name)) }
  }

  static func checkFinalizers(_ namespace: JSONValue, _ errors: inout FieldErrors) {
    let path = FieldPath("spec").child("finalizers")
    for name in namespace.strings(at: "spec", "finalizers") {
      Checks.qualifiedName(name, path, &errors)
      let standard = ["kubernetes", "orphan", "foregroundDeletion"].contains(name)
      if !name.utf8.contains(UInt8(ascii: "/")) && !standard {
        errors.invalid(
          path, .string(name), "name is neither a standard finalizer name nor is it fully qualified")
      }
    }
  }

  static func checkPhase(_ namespace: JSONValue, _ errors: inout FieldErrors) {
    let path = FieldPath("status").child("Phase")
    let phase = namespace.string(at: "status", "phase")
    if namespace.hasValue(at: "metadata", "deletionTimestamp") {
      if phase != "Terminating" {
        errors.invalid(path, .string(phase), "may only be 'Terminating' if `deletionTimestamp` is not empty")
      }
    } else if phase != "Active" {
      errors.invalid(path, .string(phase), "may only be 'Active' if `deletionTimestamp` is empty")
    }
  }
}
