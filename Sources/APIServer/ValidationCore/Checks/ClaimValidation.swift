package import KubeObject

/// Persistent volume claims, and the claim templates that pods and stateful sets hold.
package enum ClaimValidation {
  private static let classAnnotation = "volume.beta.kubernetes.io/storage-class"
  private static let accessModes = ["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"]

  /// A claim's data source under its old name and its new one say the same, unless it is in another
  /// namespace.
  package static func alignDataSources(_ spec: inout JSONValue) {
    // KEP-1495: the old name alone knows two kinds, and passes over all else, as the `{}` of charts.
    let kind = spec.string(at: "dataSource", "apiGroup") + "/" + spec.string(at: "dataSource", "kind")
    if !spec.hasValue(at: "dataSourceRef"),
      !["/PersistentVolumeClaim", "snapshot.storage.k8s.io/VolumeSnapshot"].contains(kind)
    {
      spec["dataSource"] = nil
    }
    if let source = spec.optionalValue(at: "dataSource"), !spec.hasValue(at: "dataSourceRef") {
      spec["dataSourceRef"] = source
    } else if let source = spec.optionalValue(at: "dataSourceRef"), !spec.hasValue(at: "dataSource"),
      source.string(at: "namespace").isEmpty
    {
      var local = source
      local.remove("namespace")
      spec["dataSource"] = local
    }
  }

  package static func check(_ spec: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    if spec.array(at: "accessModes").isEmpty {
      errors.required(path.child("accessModes"), "at least 1 access mode is required")
    }
    if let selector = spec.optionalValue(at: "selector") {
      Checks.labelSelector(selector, path.child("selector"), &errors)
    }
    checkModes(spec.strings(at: "accessModes"), path.child("accessModes"), &errors)
    let storage = path.child("resources").key("storage")
    if let wanted = spec.optionalString(at: "resources", "requests", "storage") {
      checkPositive(wanted, storage, &errors)
    } else {
      errors.required(storage, "")
    }
    for field in ["storageClassName", "volumeAttributesClassName"] {
      let name = spec.string(at: field)
      if !name.isEmpty { Checks.subdomain(name, path.child(field), &errors) }
    }
    if let mode = spec.optionalString(at: "volumeMode") {
      Checks.oneOf(mode, ["Block", "Filesystem"], path.child("volumeMode"), &errors)
    }
    for field in ["dataSource", "dataSourceRef"] {
      if let source = spec.optionalValue(at: field) { checkSource(source, path.child(field), &errors) }
    }
    guard let source = spec.optionalValue(at: "dataSource"),
      let reference = spec.optionalValue(at: "dataSourceRef")
    else { return }
    if !reference.string(at: "namespace").isEmpty {
      errors.invalid(
        path, "dataSource", "may not be specified when dataSourceRef.namespace is specified")
    } else if !JSONValue.areEquivalent(source, reference) {
      errors.invalid(path, "dataSource", "must match dataSourceRef")
    }
  }

  private static func checkSource(_ source: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    for field in ["name", "kind"] where source.string(at: field).isEmpty {
      errors.required(path.child(field), "")
    }
    let group = source.string(at: "apiGroup")
    let kind = source.string(at: "kind")
    if group.isEmpty && !kind.isEmpty && kind != "PersistentVolumeClaim" {
      errors.invalid(
        path, .string(kind), "must be 'PersistentVolumeClaim' when referencing the default apiGroup")
    }
    if !group.isEmpty { Checks.subdomain(group, path.child("apiGroup"), &errors) }
  }

  package static func checkUpdate(_ new: JSONValue, _ old: JSONValue, _ errors: inout FieldErrors) {
    let spec = FieldPath("spec")
    var after = new.value(at: "spec")
    var before = old.value(at: "spec")
    // It may have been stored before there were two of them.
    alignDataSources(&before)
    let grown = spec.child("resources").child("requests").child("storage")
    let newSize = Quantity(after.string(at: "resources", "requests", "storage"))
    let oldSize = Quantity(before.string(at: "resources", "requests", "storage"))
    if before.string(at: "volumeName").isEmpty { before["volumeName"] = after["volumeName"] }
    let annotation = old.annotations[classAnnotation]
    // A claim without a class can get one, which must be the one of its annotation if it has that.
    let gainsClass =
      !before.hasValue(at: "storageClassName") && after.hasValue(at: "storageClassName")
      && (annotation == nil || annotation == after["storageClassName"])
    if gainsClass { before["storageClassName"] = after["storageClassName"] }
    let newAnnotation = new.annotations[classAnnotation]
    if newAnnotation ?? "" != annotation ?? "", !gainsClass || newAnnotation != nil {
      errors.invalid(
        FieldPath("metadata").child("annotations", classAnnotation), newAnnotation ?? "", Checks.immutable)
    }
    if new.string(at: "status", "phase") == "Bound" {
      if after.hasValue(at: "resources", "requests"), let size = before.at("resources", "requests", "storage")
      {
        after.set("resources", "requests", "storage", to: size)
      }
      before["volumeAttributesClassName"] = after["volumeAttributesClassName"]
    }
    if !JSONValue.areEquivalent(after, before) {
      errors.forbidden(
        spec,
        "spec is immutable after creation except resources.requests and volumeAttributesClassName for bound "
          + "claims")
    }
    if let newSize, let oldSize, newSize < oldSize {
      let actual = Quantity(old.string(at: "status", "capacity", "storage")) ?? Quantity("0")
      if let actual, newSize <= actual {
        errors.forbidden(grown, "field can not be less than status.capacity")
      }
    }
    Checks.unchanged(
      new.at("spec", "volumeMode"), old.at("spec", "volumeMode"), FieldPath("volumeMode"), &errors)
    // A change of class can be withdrawn until one has been applied to the volume (KEP-3751).
    let attributes = new.optionalString(at: "spec", "volumeAttributesClassName")
    if old.hasValue(at: "status", "currentVolumeAttributesClassName"), attributes?.isEmpty ?? true,
      attributes != old.optionalString(at: "spec", "volumeAttributesClassName")
    {
      errors.forbidden(
        spec.child("volumeAttributesClassName"),
        "update to \(attributes == nil ? "nil" : "empty string") is forbidden when "
          + "status.currentVolumeAttributesClassName is not nil")
    }
  }

  package static func warnings(_ claim: JSONValue) -> [String] {
    let sizes = warnings(spec: claim.value(at: "spec"), FieldPath("spec"))
    guard claim.annotations[classAnnotation] != nil else { return sizes }
    let path = FieldPath("metadata").child("annotations").key(classAnnotation)
    return [#"\#(path): deprecated since v1.8; use "storageClassName" attribute instead"#] + sizes
  }

  package static func warnings(spec: JSONValue, _ path: FieldPath) -> [String] {
    ["requests", "limits"].flatMap {
      PodResources.fractionalBytes(spec.value(at: "resources", $0), ["storage"], path.child("resources", $0))
    }
  }

  package static func checkStatus(_ claim: JSONValue, _ errors: inout FieldErrors) {
    if claim.string(at: "metadata", "resourceVersion").isEmpty {
      errors.required(FieldPath("resourceVersion"), "")
    }
    if claim.isEmpty(at: "spec", "accessModes") {
      errors.required(FieldPath("Spec").child("accessModes"), "")
    }
    for (name, text) in claim.stringPairs(at: "status", "capacity") {
      guard let amount = Quantity(text) else { continue }
      Checks.notNegative(quantity: amount, FieldPath("status").child("capacity").key(name), &errors)
    }
    checkExpansion(claim.value(at: "status"), &errors)
  }

  /// The progress of a resize (KEP-1790).
  private static func checkExpansion(_ status: JSONValue, _ errors: inout FieldErrors) {
    let states = [
      "ControllerResizeInProgress", "ControllerResizeInfeasible", "NodeResizeInProgress",
      "NodeResizeInfeasible",
      "NodeResizePending",
    ]
    for field in ["allocatedResourceStatuses", "allocatedResources"] {
      let path = FieldPath("status").child(field)
      for (name, value) in status.stringPairs(at: field) {
        Checks.qualifiedName(name, path, &errors)
        if ResourceNames.isNative(name) { Checks.oneOf(name, ["storage"], path, &errors) }
        if field == "allocatedResourceStatuses" {
          Checks.oneOf(value, states, path, &errors)
        } else if let amount = Quantity(value) {
          Checks.notNegative(quantity: amount, path.key(name), &errors)
        }
      }
    }
  }

  package static func checkModes(_ modes: [String], _ path: FieldPath, _ errors: inout FieldErrors) {
    for mode in modes { Checks.oneOf(mode, accessModes, path, &errors) }
    let alone = modes.filter { $0 == "ReadWriteOncePod" }.count
    if alone > 0 && alone < modes.count {
      errors.forbidden(path, "may not use ReadWriteOncePod with other access modes")
    }
  }

  /// A quantity above zero.
  package static func checkPositive(_ text: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    guard let amount = Quantity(text) else { return }
    if amount.sign <= 0 { errors.invalid(path, .string(amount.canonical), "must be greater than zero") }
  }
}
