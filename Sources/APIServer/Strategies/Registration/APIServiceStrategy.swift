internal import Bytes
internal import KubeObject
internal import ValidationCore

/// The strategy of APIServices.
enum APIServiceStrategy {
  static let strategy = Strategy.made { rules in
    rules.nameRule = .pathSegment
    rules.allowsUnconditionalUpdate = false
    rules.separateStatus(generation: false, statusKeepsMetadata: true)
    rules.defaults = { object in
      object.updateIfPresent("spec") { spec in spec.updateIfPresent("service") { $0.setDefault("port", 443) }
      }
    }
    rules.prepareForCreate = { object, context in
      StatusStrategy.create(&object, generation: false)
      guard !object.hasValue(at: "spec", "service") else { return }
      let available: JSONValue = [
        "type": "Available", "status": "True", "lastTransitionTime": .string(context.now.text),
        "reason": "Local", "message": "Local APIServices are always available",
      ]
      object.set("status", "conditions", to: [available])
    }
    rules.validate = { object, errors, _ in checkSpec(object, &errors) }
    rules.validateUpdate = { new, _, errors, context in
      if context.subresource == "status" { checkStatus(new, &errors) } else { checkSpec(new, &errors) }
    }
  }

  private static func checkStatus(_ object: JSONValue, _ errors: inout FieldErrors) {
    let supported = ["True", "False", "Unknown"]
    for (index, condition) in object.array(at: "status", "conditions").enumerated() {
      let status = condition.string(at: "status")
      guard !supported.contains(status) else { continue }
      errors.notSupported(
        FieldPath("status").child("conditions").index(index).child("status"), .string(status), supported)
    }
  }

  private static func checkSpec(_ object: JSONValue, _ errors: inout FieldErrors) {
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
    if group.isEmpty || group == "apiregistration.k8s.io" {
      errors.forbidden(path, "this group is always served locally")
    }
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
