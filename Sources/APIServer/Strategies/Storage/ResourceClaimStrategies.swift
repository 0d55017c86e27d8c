internal import KubeObject
internal import KubeSchema
internal import ValidationCore

/// The kinds of resource.k8s.io (KEP-4381), in their stored versions.
enum ResourceClaimStrategies {
  static let table: [GroupKind: Strategy] = [
    GroupKind(group: group, kind: "ResourceClaim"): claim,
    GroupKind(group: group, kind: "ResourceClaimTemplate"): template,
    GroupKind(group: group, kind: "DeviceClass"): deviceClass,
    GroupKind(group: group, kind: "ResourceSlice"): slice,
    GroupKind(group: group, kind: "DeviceTaintRule"): taintRule,
    GroupKind(group: group, kind: "ResourcePoolStatusRequest"): poolRequest,
  ]
  private static let group = "resource.k8s.io"
  private static let spec = FieldPath("spec")

  private static let claim = Strategy.made { rules in
    rules.separateStatus(generation: false)
    rules.allowsUnconditionalUpdate = true
    rules.defaults = { object in object.updateIfPresent("spec") { fillDefaults(&$0) } }
    rules.validate = { object, errors, _ in check(claim: object.value(at: "spec"), spec, &errors) }
    rules.validateUpdate = { new, old, errors, context in
      if context.subresource == "status" {
        checkStatus(new, &errors)
      } else {
        Checks.unchanged(new["spec"], old["spec"], spec, &errors)
      }
    }
  }

  private static let template = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.defaults = { object in
      object.updateIfPresent("spec") { outer in outer.updateIfPresent("spec") { fillDefaults(&$0) } }
    }
    rules.validate = { object, errors, _ in
      check(claim: object.value(at: "spec", "spec"), spec.child("spec"), &errors)
    }
    rules.validateUpdate = { new, old, errors, _ in Checks.unchanged(new["spec"], old["spec"], spec, &errors)
    }
  }

  private static let deviceClass = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.hasGeneration = true
    rules.prepareForCreate = { object, _ in object.set("metadata", "generation", to: 1) }
    rules.prepareForUpdate = { new, old, _ in countSpec(&new, old) }
    rules.validateBoth { object, errors in
      check(selectors: object.array(at: "spec", "selectors"), spec.child("selectors"), &errors)
    }
  }

  private static let slice = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.hasGeneration = true
    rules.prepareForCreate = { object, context in
      object.set("metadata", "generation", to: 1)
      object.updateIfPresent("spec") { spec in
        spec.updateEach("devices") { device in
          device.updateEach("taints") { $0.setDefault("timeAdded", .string(context.now.text)) }
        }
      }
    }
    rules.prepareForUpdate = { new, old, _ in countSpec(&new, old) }
    rules.validate = { object, errors, _ in check(slice: object.value(at: "spec"), &errors) }
    rules.validateUpdate = { new, old, errors, _ in
      check(slice: new.value(at: "spec"), &errors)
      for field in ["driver", "nodeName"] {
        Checks.unchanged(new.at("spec", field), old.at("spec", field), spec.child(field), &errors)
      }
      Checks.unchanged(
        new.at("spec", "pool", "name"), old.at("spec", "pool", "name"), spec.child("pool").child("name"),
        &errors)
    }
  }

  private static let taintRule = Strategy.made { rules in
    rules.separateStatus()
    rules.allowsUnconditionalUpdate = true
    let prepare = rules.prepareForCreate
    rules.prepareForCreate = { object, context in
      prepare(&object, context)
      object.updateIfPresent("spec") { spec in
        spec.updateIfPresent("taint") { $0.setDefault("timeAdded", .string(context.now.text)) }
      }
    }
    rules.validateBoth { object, errors in
      let path = spec.child("taint")
      let taint = object.value(at: "spec", "taint")
      Checks.qualifiedName(taint.string(at: "key"), path.child("key"), &errors)
      let value = taint.string(at: "value")
      if !value.isEmpty {
        Checks.messages(NameRules.labelValue(value), of: value, path.child("value"), &errors)
      }
      Checks.requiredOneOf(
        taint.string(at: "effect"), ["NoExecute", "NoSchedule", "None"], path.child("effect"), &errors)
    }
  }

  private static let poolRequest = Strategy.made { rules in
    rules.separateStatus(generation: false)
    rules.validate = { object, errors, _ in
      Checks.csiDriverName(object.string(at: "spec", "driver"), spec.child("driver"), &errors)
    }
    rules.validateUpdate = { new, old, errors, context in
      if context.subresource == "status" { return }
      Checks.unchanged(new["spec"], old["spec"], spec, &errors)
    }
  }

  private static func countSpec(_ new: inout JSONValue, _ old: JSONValue) {
    let generation = old.int64(at: "metadata", "generation")
    let changed = !JSONValue.areEquivalent(new["spec"], old["spec"])
    new.set("metadata", "generation", to: .integer(changed ? generation &+ 1 : generation))
  }

  /// A request is for one device, unless it says otherwise.
  private static func fillDefaults(_ spec: inout JSONValue) {
    func fill(_ request: inout JSONValue) {
      request.setDefaultIfEmpty("allocationMode", "ExactCount")
      if request.string(at: "allocationMode") == "ExactCount", request.int64(at: "count") == 0 {
        request["count"] = 1
      }
      request.updateEach("tolerations") { $0.setDefaultIfEmpty("operator", "Equal") }
    }
    spec.updateIfPresent("devices") { devices in
      devices.updateEach("requests") { request in
        request.updateIfPresent("exactly") { fill(&$0) }
        request.updateEach("firstAvailable") { fill(&$0) }
      }
    }
  }

  private static func check(claim: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let path = path.child("devices").child("requests")
    var names: Set<ExactText> = []
    let requests = claim.array(at: "devices", "requests")
    if requests.count > 32 { errors.tooMany(path, requests.count, 32) }
    for (index, request) in requests.enumerated() {
      let path = path.index(index)
      let name = request.string(at: "name")
      check(name: name, path.child("name"), &errors)
      if !names.insert(ExactText(name)).inserted { errors.duplicate(path, .string(name)) }
      let exact = request.optionalValue(at: "exactly")
      let choices = request.array(at: "firstAvailable")
      if exact == nil && choices.isEmpty {
        errors.required(path, "exactly one of `exactly` or `firstAvailable` is required")
      } else if exact != nil && !choices.isEmpty {
        errors.invalid(path, .null, "exactly one of `exactly` or `firstAvailable` is required")
      }
      if let exact { check(request: exact, path.child("exactly"), &errors) }
      for (index, choice) in choices.enumerated() {
        let path = path.child("firstAvailable").index(index)
        check(name: choice.string(at: "name"), path.child("name"), &errors)
        check(request: choice, path, &errors)
      }
    }
  }

  private static func check(name: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    if name.isEmpty { errors.required(path, "") } else { Checks.dnsLabel(name, path, &errors) }
  }

  private static func check(request: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let device = request.string(at: "deviceClassName")
    if device.isEmpty {
      errors.required(path.child("deviceClassName"), "")
    } else {
      Checks.subdomain(device, path.child("deviceClassName"), &errors)
    }
    check(selectors: request.array(at: "selectors"), path.child("selectors"), &errors)
    let count = request.int64(at: "count")
    switch request.string(at: "allocationMode") {
    case "ExactCount":
      if count <= 0 { errors.invalid(path.child("count"), .integer(count), "must be greater than zero") }
    case "All":
      if count != 0 {
        errors.invalid(
          path.child("count"), .integer(count), "must not be specified when allocationMode is 'All'")
      }
    case let mode:
      errors.notSupported(path.child("allocationMode"), .string(mode), ["All", "ExactCount"])
    }
  }

  private static func check(selectors: [JSONValue], _ path: FieldPath, _ errors: inout FieldErrors) {
    if selectors.count > 32 { errors.tooMany(path, selectors.count, 32) }
    for (index, selector) in selectors.enumerated() {
      let path = path.index(index).child("cel")
      if !selector.hasValue(at: "cel") {
        errors.required(path, "")
      } else if selector.string(at: "cel", "expression").isEmpty {
        errors.required(path.child("expression"), "")
      }
    }
  }

  private static func check(slice: JSONValue, _ errors: inout FieldErrors) {
    Checks.csiDriverName(slice.string(at: "driver"), spec.child("driver"), &errors)
    let pool = slice.string(at: "pool", "name")
    if pool.isEmpty { errors.required(spec.child("pool").child("name"), "") }
    if slice.int64(at: "pool", "resourceSliceCount") <= 0 {
      errors.invalid(
        spec.child("pool").child("resourceSliceCount"),
        .integer(slice.int64(at: "pool", "resourceSliceCount")),
        "must be greater than zero")
    }
    let places = [
      !slice.string(at: "nodeName").isEmpty, slice.hasValue(at: "nodeSelector"), slice.bool(at: "allNodes"),
      slice.bool(at: "perDeviceNodeSelection"),
    ].filter { $0 }.count
    let choice = "exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required"
    if places == 0, slice.array(at: "sharedCounters").isEmpty { errors.required(spec, choice) }
    if places > 1 { errors.invalid(spec, .null, choice) }
    let devices = slice.array(at: "devices")
    if devices.count > 128 { errors.tooMany(spec.child("devices"), devices.count, 128) }
    var names: Set<ExactText> = []
    for (index, device) in devices.enumerated() {
      let path = spec.child("devices").index(index)
      let name = device.string(at: "name")
      check(name: name, path.child("name"), &errors)
      if !names.insert(ExactText(name)).inserted { errors.duplicate(path.child("name"), .string(name)) }
    }
  }

  private static func checkStatus(_ claim: JSONValue, _ errors: inout FieldErrors) {
    let path = FieldPath("status").child("reservedFor")
    let users = claim.array(at: "status", "reservedFor")
    if users.count > 256 { errors.tooMany(path, users.count, 256) }
    if !users.isEmpty && !claim.hasValue(at: "status", "allocation") {
      errors.forbidden(path, "may not be specified when `allocated` is not set")
    }
    var seen: Set<ExactText> = []
    for (index, user) in users.enumerated() {
      let path = path.index(index)
      for field in ["resource", "name", "uid"] where user.string(at: field).isEmpty {
        errors.required(path.child(field), "")
      }
      if !seen.insert(ExactText(user.string(at: "uid"))).inserted {
        errors.duplicate(path.child("uid"), .string(user.string(at: "uid")))
      }
    }
  }
}
