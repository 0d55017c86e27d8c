internal import KubeObject
internal import ValidationCore

/// Validates the spec of a ResourceClaim, and DeviceClasses.
enum DeviceClaimValidation {
  static func check(_ claim: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let (devices, path) = (claim.value(at: "devices"), path.child("devices"))
    let names = RequestNames(claim)
    Checks.list(
      devices.array(at: "requests"), limit: 32, key: DeviceChecks.name, path.child("requests"), &errors,
      checkRequest)
    Checks.list(devices.array(at: "constraints"), limit: 32, path.child("constraints"), &errors) {
      names.checkReferences(in: $0, $1, &$2)
      checkConstraint($0, $1, &$2)
    }
    Checks.list(devices.array(at: "config"), limit: 32, path.child("config"), &errors) {
      names.checkReferences(in: $0, $1, &$2)
      DeviceChecks.configuration($0, $1, &$2)
    }
  }

  static func checkClass(_ spec: JSONValue, old: JSONValue?, _ path: FieldPath, _ errors: inout FieldErrors) {
    // Earlier versions stored selectors without checking their expressions.
    if spec["selectors"] != old?["selectors"] {
      Checks.list(spec.array(at: "selectors"), limit: 32, path.child("selectors"), &errors, checkSelector)
    }
    Checks.list(
      spec.array(at: "config"), limit: 32, path.child("config"), &errors, DeviceChecks.configuration)
    if let name = spec.optionalString(at: "extendedResourceName"), !NameRules.isExtendedResource(name) {
      errors.invalid(
        path.child("extendedResourceName"), .string(name), "must be a valid extended resource name")
    }
  }

  private static func checkRequest(_ request: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    Checks.dnsLabel(request.string(at: "name"), path.child("name"), &errors)
    let choices = request.array(at: "firstAvailable")
    let rule = "exactly one of `exactly` or `firstAvailable` is required"
    switch (request.optionalValue(at: "exactly"), choices.isEmpty) {
    case (nil, true): errors.required(path, rule)
    case (_?, false): errors.invalid(path, .null, rule + ", but multiple fields are set")
    case (let exact?, true): checkDevices(exact, path.child("exactly"), &errors)
    case (nil, false):
      Checks.list(choices, limit: 8, key: DeviceChecks.name, path.child("firstAvailable"), &errors) {
        Checks.dnsLabel($0.string(at: "name"), $1.child("name"), &$2)
        checkDevices($0, $1, &$2)
      }
    }
  }

  private static func checkDevices(_ request: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    Checks.required(
      request.string(at: "deviceClassName"), path.child("deviceClassName"), &errors, Checks.subdomain)
    Checks.list(request.array(at: "selectors"), limit: 32, path.child("selectors"), &errors, checkSelector)
    Checks.list(request.array(at: "tolerations"), path.child("tolerations"), &errors, DeviceChecks.toleration)
    let count = request.int64(at: "count")
    switch request.string(at: "allocationMode") {
    case "ExactCount":
      if count <= 0 { errors.invalid(path.child("count"), .integer(count), "must be greater than zero") }
    case "All":
      if count != 0 {
        errors.invalid(
          path.child("count"), .integer(count), "must not be specified when allocationMode is 'All'")
      }
    case let mode: errors.notSupported(path.child("allocationMode"), .string(mode), ["All", "ExactCount"])
    }
  }

  private static func checkSelector(_ selector: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    guard selector.hasValue(at: "cel") else { return errors.required(path.child("cel"), "") }
    DeviceSelectorValidation.check(
      selector.string(at: "cel", "expression"), path.child("cel", "expression"), &errors)
  }

  private static func checkConstraint(_ constraint: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors)
  {
    guard let field = ["matchAttribute", "distinctAttribute"].first(where: { constraint.hasValue(at: $0) })
    else {
      return errors.required(path, #"exactly one of "matchAttribute" or "distinctAttribute" is required"#)
    }
    let name = constraint.string(at: field)
    DeviceChecks.attributeName(name, path.child(field), &errors)
    if !name.contains("/") {
      errors.invalid(
        path.child(field), .string(name),
        "a fully qualified name must be a domain and a name separated by a slash")
    }
  }
}

/// The names by which a claim's other fields can refer to its requests: `request` or `request/subrequest`.
struct RequestNames {
  private var names: Set<ExactText> = []

  init(_ claim: JSONValue) {
    // A claim with more is refused, and long names times many subrequests must not fill the memory.
    for request in claim.array(at: "devices", "requests").prefix(32) {
      let name = shortened(request.string(at: "name"))
      names.insert(ExactText(name))
      for choice in request.array(at: "firstAvailable").prefix(8) {
        names.insert(ExactText(name + "/" + choice.string(at: "name")))
      }
    }
  }

  func check(_ name: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    if names.contains(ExactText(name)) { return }
    errors.invalid(
      path, .string(name),
      "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'")
  }

  /// Checks the `requests` field of a constraint or configuration.
  func checkReferences(in holder: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    Checks.list(
      holder.array(at: "requests"), limit: 32, key: DeviceChecks.text, path.child("requests"), &errors
    ) {
      check(DeviceChecks.text($0), $1, &$2)
    }
  }
}
