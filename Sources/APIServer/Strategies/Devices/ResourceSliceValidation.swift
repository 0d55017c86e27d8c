internal import KubeObject
internal import StringFormats
internal import ValidationCore
internal import WorkloadStrategies

/// Validates the spec of a ResourceSlice: the devices that a driver publishes, and the nodes that reach them.
enum ResourceSliceValidation {
  private static let spec = FieldPath("spec")
  private static let nodeFields = ["nodeName", "nodeSelector", "allNodes"]
  private static let valueFields = [
    "bool", "int", "string", "version", "bools", "ints", "strings", "versions",
  ]

  static func check(_ slice: JSONValue, _ errors: inout FieldErrors) {
    Checks.csiDriverName(slice.string(at: "driver"), spec.child("driver"), &errors)
    DeviceChecks.poolName(slice.string(at: "pool", "name"), spec.child("pool", "name"), &errors)
    Checks.notNegative(slice.int64(at: "pool", "generation"), spec.child("pool", "generation"), &errors)
    let count = slice.int64(at: "pool", "resourceSliceCount")
    if count <= 0 {
      errors.invalid(spec.child("pool", "resourceSliceCount"), .integer(count), "must be greater than zero")
    }
    checkNodes(slice, nodeFields + ["perDeviceNodeSelection"], spec, &errors)
    let terms = slice.array(at: "nodeSelector", "nodeSelectorTerms")
    if terms.count > 1 {
      errors.invalid(
        spec.child("nodeSelector", "nodeSelectorTerms"), .array(terms),
        "must have exactly one node selector term")
    }

    let (devices, counters) = (slice.array(at: "devices"), slice.array(at: "sharedCounters"))
    if !devices.isEmpty && !counters.isEmpty {
      errors.invalid(spec, "", "only one of `sharedCounters` or `devices` is allowed")
    }
    let isLarge = devices.contains { !$0.isEmpty(at: "taints") || !$0.isEmpty(at: "consumesCounters") }
    Checks.list(devices, limit: isLarge ? 64 : 128, key: DeviceChecks.name, spec.child("devices"), &errors) {
      checkDevice($0, selectsNodes: slice.bool(at: "perDeviceNodeSelection"), $1, &$2)
    }
    checkCounterSets(counters, limit: 8, nameField: "name", spec.child("sharedCounters"), &errors)
  }

  /// Exactly one of the fields says which nodes have access.
  private static func checkNodes(
    _ holder: JSONValue, _ fields: [String], _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    var given: [String] = []
    for field in fields {
      switch holder.value(at: field) {
      case .null: continue
      case .bool(false):
        errors.invalid(path.child(field), false, "must be either unset or set to true")
        continue
      case .string(""):
        errors.invalid(path.child(field), "", "must be either unset or set to a non-empty string")
        continue
      case .string(let node): Checks.subdomain(node, path.child(field), &errors)
      case .object(let selector):
        AffinityValidation.checkNodeSelector(.object(selector), path.child(field), &errors)
      default: break
      }
      given.append(field)
    }
    if given.count == 1 { return }
    let rule = "exactly one of \(fields.map { "`\($0)`" }.joined(separator: ", ")) is required"
    errors.add(
      given.isEmpty
        ? .required(path, rule) : .invalid(path, .strings(given), rule + ", but multiple fields are set"))
  }

  /// The counters that a pool shares among partitions of its devices, or that one consumes (KEP-4815).
  private static func checkCounterSets(
    _ sets: [JSONValue], limit: Int, nameField: String, _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    Checks.list(sets, limit: limit, key: { $0.string(at: nameField) }, path, &errors) { set, path, errors in
      Checks.required(set.string(at: nameField), path.child(nameField), &errors, Checks.dnsLabel)
      let (names, place) = (set.object(at: "counters").keys, path.child("counters"))
      if names.isEmpty { return errors.required(place, "") }
      if names.count > 32 { return errors.tooMany(place, names.count, 32) }
      for name in names { Checks.dnsLabel(name, place, &errors) }
    }
  }

  private static func checkDevice(
    _ device: JSONValue, selectsNodes: Bool, _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    Checks.dnsLabel(device.string(at: "name"), path.child("name"), &errors)
    let (attributes, capacities) = (device.object(at: "attributes"), device.object(at: "capacity"))
    if attributes.count + capacities.count > 32 {
      return errors.invalid(
        path, .integer(Int64(attributes.count + capacities.count)),
        "the total number of attributes and capacities must not exceed 32")
    }
    for (name, attribute) in attributes {
      DeviceChecks.attributeName(name, path.child("attributes"), &errors)
      checkAttribute(attribute, path.child("attributes").key(name), &errors)
    }
    for (name, capacity) in capacities {
      DeviceChecks.attributeName(name, path.child("capacity"), &errors)
      guard let policy = capacity.optionalValue(at: "requestPolicy") else { continue }
      let path = path.child("capacity").key(name).child("requestPolicy")
      if device.bool(at: "allowMultipleAllocations") {
        RequestPolicyValidation.check(
          policy, Quantity(capacity.string(at: "value")) ?? Quantity(0), path, &errors)
      } else {
        errors.forbidden(path, "allowMultipleAllocations must be true")
      }
    }
    Checks.list(device.array(at: "taints"), limit: 16, path.child("taints"), &errors, DeviceChecks.taint)
    checkCounterSets(
      device.array(at: "consumesCounters"), limit: 2, nameField: "counterSet", path.child("consumesCounters"),
      &errors)
    if selectsNodes {
      checkNodes(device, nodeFields, path, &errors)
    } else if nodeFields.contains(where: { device.hasValue(at: $0) }) {
      errors.invalid(
        path, .null,
        "`nodeName`, `nodeSelector` and `allNodes` can only be set if `perDeviceNodeSelection` is set to true in "
          + "the ResourceSlice spec")
    }
    DeviceChecks.bindingConditions(device, path, &errors)
  }

  private static func checkAttribute(_ attribute: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    if valueFields.count(where: { attribute.hasValue(at: $0) }) != 1 {
      errors.invalid(path, attribute, "exactly one value must be specified")
    }
    for field in ["string", "version"] {
      Checks.maxLength(attribute.string(at: field), 64, path.child(field), &errors)
    }
    if let text = attribute.optionalString(at: "version"), (try? SemanticVersion(text)) == nil {
      errors.invalid(
        path.child("version"), .string(text), "must be a string compatible with semver.org spec 2.0.0")
    }
  }
}
