internal import KubeObject
internal import ValidationCore

/// Storage classes, and what the other kinds of storage.k8s.io share with them.
enum StorageClassValidation {
  static func check(_ object: JSONValue, _ errors: inout FieldErrors) {
    let provisioner = object.string(at: "provisioner")
    if provisioner.isEmpty {
      errors.required(FieldPath("provisioner"), "")
    } else {
      let messages = NameRules.qualifiedName(provisioner.lowercased())
      Checks.messages(messages, of: provisioner, FieldPath("provisioner"), &errors)
    }
    checkParameters(object, mayBeEmpty: true, &errors)
    if let policy = object.optionalString(at: "reclaimPolicy"), !policy.isEmpty {
      Checks.oneOf(policy, ["Delete", "Retain"], FieldPath("reclaimPolicy"), &errors)
    }
    if let mode = object.optionalString(at: "volumeBindingMode") {
      Checks.oneOf(mode, ["Immediate", "WaitForFirstConsumer"], FieldPath("volumeBindingMode"), &errors)
    } else {
      errors.required(FieldPath("volumeBindingMode"), "")
    }
    for (index, term) in object.array(at: "allowedTopologies").enumerated() {
      checkTopology(term, FieldPath("allowedTopologies").index(index), &errors)
    }
  }

  private static func checkTopology(_ term: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let expressions = term.array(at: "matchLabelExpressions")
    if expressions.isEmpty { errors.required(path, "") }
    var keys: Set<ExactText> = []
    for (index, expression) in expressions.enumerated() {
      let path = path.child("matchLabelExpressions").index(index)
      let key = expression.string(at: "key")
      let values = expression.strings(at: "values")
      if values.isEmpty { errors.required(path.child("values"), "") }
      var seen: Set<ExactText> = []
      for (index, value) in values.enumerated() where !seen.insert(ExactText(value)).inserted {
        errors.duplicate(path.child("values").index(index), .string(value))
      }
      Checks.qualifiedName(key, path.child("key"), &errors)
      if !keys.insert(ExactText(key)).inserted { errors.duplicate(path.child("key"), .string(key)) }
    }
  }

  static func checkParameters(_ object: JSONValue, mayBeEmpty: Bool, _ errors: inout FieldErrors) {
    let path = FieldPath("parameters")
    let parameters = object.stringPairs(at: "parameters")
    if parameters.count > 512 {
      errors.tooLong(path, "Provisioner Parameters exceeded max allowed", 512)
      return
    }
    var size = 0
    for (key, value) in parameters {
      if key.isEmpty { errors.invalid(path, .string(key), "field can not be empty.") }
      size += key.utf8.count + value.utf8.count
    }
    if size > 256 * 1024 { errors.tooLong(path, "", 256 * 1024) }
    if !mayBeEmpty && parameters.isEmpty {
      errors.required(path, "must contain at least one key/value pair")
    }
  }

  static func checkAttachment(_ object: JSONValue, _ errors: inout FieldErrors) {
    let path = FieldPath("spec")
    let attacher = object.string(at: "spec", "attacher")
    if attacher.isEmpty {
      errors.required(path.child("attacher"), "")
    } else {
      Checks.messages(
        NameRules.qualifiedName(attacher.lowercased()), of: attacher, path.child("attacher"), &errors)
    }
    let source = path.child("source")
    let volume = object.optionalString(at: "spec", "source", "persistentVolumeName")
    let isInline = object.hasValue(at: "spec", "source", "inlineVolumeSpec")
    if volume == nil && !isInline {
      errors.required(source, "must specify exactly one of inlineVolumeSpec and persistentVolumeName")
    } else if volume != nil && isInline {
      errors.forbidden(source, "must specify exactly one of inlineVolumeSpec and persistentVolumeName")
    } else if volume == "" {
      errors.required(source.child("persistentVolumeName"), "must specify non empty persistentVolumeName")
    } else if let volume {
      Checks.subdomain(volume, source.child("persistentVolumeName"), &errors)
    }
    Checks.subdomain(object.string(at: "spec", "nodeName"), path.child("nodeName"), &errors)
  }

  static func checkAttachmentStatus(_ object: JSONValue, _ errors: inout FieldErrors) {
    for field in ["attachError", "detachError"] {
      let (error, path) = (object.value(at: "status", field), FieldPath("status").child(field))
      if error.string(at: "message").utf8.count > 1024 { errors.tooLong(path.child("message"), "", 1024) }
      if error.int64(at: "errorCode") < 0 {
        errors.invalid(
          path.child("errorCode"), error.value(at: "errorCode"), "must be between 0 and 2147483647, inclusive"
        )
      }
    }
  }
}

/// The kinds by which CSI drivers say what they can.
enum CSIValidation {
  static func checkDriver(_ object: JSONValue, _ errors: inout FieldErrors) {
    let path = FieldPath("spec")
    for field in ["attachRequired", "podInfoOnMount", "storageCapacity"]
    where !object.hasValue(at: "spec", field) {
      errors.required(path.child(field), "")
    }
    Checks.requiredOneOf(
      object.string(at: "spec", "fsGroupPolicy"), ["File", "None", "ReadWriteOnceWithFSType"],
      path.child("fsGroupPolicy"), &errors)
    var audiences: Set<ExactText> = []
    for (index, request) in object.array(at: "spec", "tokenRequests").enumerated() {
      let path = path.child("tokenRequests").index(index)
      let audience = request.string(at: "audience")
      if !audiences.insert(ExactText(audience)).inserted {
        errors.duplicate(path.child("audience"), .string(audience))
      }
      guard let seconds = request.optionalInt64(at: "expirationSeconds") else { continue }
      if seconds < 600 {
        errors.invalid(
          path.child("expirationSeconds"), .integer(seconds),
          "may not specify a duration less than 10 minutes")
      } else if seconds > 1 << 32 {
        errors.invalid(
          path.child("expirationSeconds"), .integer(seconds),
          "may not specify a duration larger than 2^32 seconds")
      }
    }
    for mode in object.strings(at: "spec", "volumeLifecycleModes") {
      Checks.oneOf(mode, ["Ephemeral", "Persistent"], path.child("volumeLifecycleModes"), &errors)
    }
    if let period = object.optionalInt64(at: "spec", "nodeAllocatableUpdatePeriodSeconds"), period < 10 {
      errors.invalid(
        path.child("nodeAllocatableUpdatePeriodSeconds"), .integer(period),
        "must be greater than or equal to 10 seconds")
    }
    if let inSecrets = object.optionalValue(at: "spec", "serviceAccountTokenInSecrets"), audiences.isEmpty {
      errors.invalid(
        path.child("serviceAccountTokenInSecrets"), inSecrets,
        "serviceAccountTokenInSecrets is set but no tokenRequests are specified")
    }
  }

  static func driverWarnings(_ new: JSONValue, _ old: JSONValue?) -> [String] {
    let requests = new.array(at: "spec", "tokenRequests")
    guard !requests.isEmpty, requests != old?.array(at: "spec", "tokenRequests"),
      !new.hasValue(at: "spec", "serviceAccountTokenInSecrets")
    else { return [] }
    return [
      "spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to prevent "
        + "possible logging of tokens in volume attributes"
    ]
  }

  static func checkNode(_ object: JSONValue, _ errors: inout FieldErrors) {
    var names: Set<ExactText> = []
    for (index, driver) in object.array(at: "spec", "drivers").enumerated() {
      let path = FieldPath("spec").child("drivers").index(index)
      let name = driver.string(at: "name")
      Checks.csiDriverName(name, path.child("name"), &errors)
      if !names.insert(ExactText(name)).inserted { errors.duplicate(path.child("name"), .string(name)) }
      let node = driver.string(at: "nodeID")
      if node.isEmpty { errors.required(path.child("nodeID"), "") }
      if node.utf8.count > 256 {
        errors.invalid(path.child("nodeID"), .string(node), "must be 256 characters or less")
      }
      if let count = driver.optionalInt64(at: "allocatable", "count") {
        Checks.notNegative(count, path.child("allocatable").child("count"), &errors)
      }
      for key in driver.strings(at: "topologyKeys") {
        if key.isEmpty { errors.required(path.child("topologyKeys"), "") }
        Checks.qualifiedName(key, path.child("topologyKeys"), &errors)
      }
    }
  }

  static func checkNodeUpdate(_ new: JSONValue, _ old: JSONValue, _ errors: inout FieldErrors) {
    var former: [ExactText: JSONValue] = [:]
    for driver in old.array(at: "spec", "drivers") { former[ExactText(driver.string(at: "name"))] = driver }
    for (index, driver) in new.array(at: "spec", "drivers").enumerated() {
      guard var before = former[ExactText(driver.string(at: "name"))] else { continue }
      var after = driver
      after.remove("allocatable")
      before.remove("allocatable")
      if !JSONValue.areEquivalent(after, before) {
        errors.invalid(
          FieldPath("spec").child("drivers").index(index), .string(driver.string(at: "name")),
          Checks.immutable)
      }
    }
  }

  static func checkCapacity(_ object: JSONValue, _ errors: inout FieldErrors) {
    let name = object.string(at: "storageClassName")
    Checks.subdomain(name, FieldPath("storageClassName"), &errors)
    for field in ["capacity", "maximumVolumeSize"] {
      guard let text = object.optionalString(at: field), let amount = Quantity(text) else { continue }
      Checks.notNegative(quantity: amount, FieldPath(field), &errors)
    }
    if let topology = object.optionalValue(at: "nodeTopology") {
      Checks.labelSelector(topology, FieldPath("nodeTopology"), &errors)
    }
  }
}
