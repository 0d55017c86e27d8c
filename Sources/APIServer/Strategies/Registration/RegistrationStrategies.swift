internal import Bytes
internal import KubeObject
internal import KubeSchema
internal import ValidationCore

/// The strategies of the kinds that extend the API server: APIService, webhook configurations and admission policies.
enum RegistrationStrategies {
  static let table: [GroupKind: Strategy] = [
    GroupKind(group: "apiregistration.k8s.io", kind: "APIService"): apiService,
    GroupKind(group: admission, kind: "MutatingWebhookConfiguration"): webhooks(mutating: true),
    GroupKind(group: admission, kind: "ValidatingWebhookConfiguration"): webhooks(mutating: false),
    GroupKind(group: admission, kind: "ValidatingAdmissionPolicy"): AdmissionPolicyStrategies.policy(
      mutating: false),
    GroupKind(group: admission, kind: "MutatingAdmissionPolicy"): AdmissionPolicyStrategies.policy(
      mutating: true),
    GroupKind(group: admission, kind: "ValidatingAdmissionPolicyBinding"): AdmissionPolicyStrategies.binding(
      mutating: false),
    GroupKind(group: admission, kind: "MutatingAdmissionPolicyBinding"): AdmissionPolicyStrategies.binding(
      mutating: true),
  ]
  private static let admission = "admissionregistration.k8s.io"

  private static let apiService = Strategy.made { rules in
    rules.nameRule = .pathSegment
    rules.allowsUnconditionalUpdate = false
    rules.separateStatus(generation: false)
    rules.defaults = { object in
      object.updateIfPresent("spec") { spec in spec.updateIfPresent("service") { $0.setDefault("port", 443) }
      }
    }
    rules.validate = { object, errors, _ in checkService(object, &errors) }
    rules.validateUpdate = { new, _, errors, context in
      if context.subresource != "status" { checkService(new, &errors) }
    }
  }

  private static func webhooks(mutating: Bool) -> Strategy {
    Strategy.made { rules in
      rules.allowsUnconditionalUpdate = false
      rules.hasGeneration = true
      rules.defaults = { WebhookValidation.fillDefaults(&$0, mutating: mutating) }
      rules.prepareForCreate = { object, _ in object.set("metadata", "generation", to: 1) }
      rules.prepareForUpdate = { new, old, _ in
        let generation = old.int64(at: "metadata", "generation")
        let changed = !JSONValue.areEquivalent(new["webhooks"], old["webhooks"])
        new.set("metadata", "generation", to: .integer(changed ? generation &+ 1 : generation))
      }
      rules.validateBoth { WebhookValidation.check($0, mutating: mutating, &$1) }
    }
  }

  private static func checkService(_ object: JSONValue, _ errors: inout FieldErrors) {
    let spec = FieldPath("spec")
    let values = object.value(at: "spec")
    let group = values.string(at: "group")
    let version = values.string(at: "version")
    let name = object.string(at: "metadata", "name")
    if name != "\(version).\(group)" {
      errors.invalid(
        FieldPath("metadata").child("name"), .string(name),
        "must be `spec.version+\".\"+spec.group`: \"\(version).\(group)\"")
    }
    if group.isEmpty && version != "v1" {
      errors.required(spec.child("group"), "only v1 may have an empty group and it better be legacy kube")
    }
    if !group.isEmpty { Checks.subdomain(group, spec.child("group"), &errors) }
    Checks.messages(NameRules.dns1035Label(version), of: version, spec.child("version"), &errors)
    for (field, highest) in [("groupPriorityMinimum", Int64(20000)), ("versionPriority", 1000)] {
      let value = values.int64(at: field)
      if value <= 0 || value > highest {
        errors.invalid(
          spec.child(field), .integer(value), "must be positive and less than \(highest)")
      }
    }
    let bundle = Base64.decodedCount(values.string(at: "caBundle"))
    let skips = values.bool(at: "insecureSkipTLSVerify")
    guard let service = values.optionalValue(at: "service") else {
      if bundle > 0 {
        errors.invalid(
          spec.child("caBundle"), .string("\(bundle) bytes"), "local APIServices may not have a caBundle")
      }
      if skips {
        errors.invalid(
          spec.child("insecureSkipTLSVerify"), true, "local APIServices may not have insecureSkipTLSVerify")
      }
      return
    }
    let path = spec.child("service")
    for field in ["namespace", "name"] where service.string(at: field).isEmpty {
      errors.required(path.child(field), "")
    }
    if let port = service.optionalInt64(at: "port"), !(1...65535).contains(port) {
      errors.invalid(path.child("port"), .integer(port), "port is not valid: \(Checks.port)")
    }
    if skips && bundle > 0 {
      errors.invalid(
        spec.child("insecureSkipTLSVerify"), true, "may not be true if caBundle is present")
    }
  }
}
