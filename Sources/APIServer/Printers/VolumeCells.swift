internal import KubeObject
internal import ValidationCore

/// Rows of volumes, claims and what provides them.
enum VolumeCells {
  static func persistentVolume(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let spec = object.value(at: "spec")
    let claim =
      spec.optionalValue(at: "claimRef").map { "\($0.string(at: "namespace"))/\($0.string(at: "name"))" }
      ?? ""
    return [
      name(object), .string(CellText.quantity(spec.optionalValue(at: "capacity", "storage"))),
      .string(CellText.accessModes(spec.strings(at: "accessModes"))),
      .string(spec.string(at: "persistentVolumeReclaimPolicy")),
      .string(phase(object)), .string(claim), .string(storageClass(object)),
      unset(spec, "volumeAttributesClassName"),
      .string(object.string(at: "status", "reason")), CellText.age(object, now: now),
      unset(spec, "volumeMode"),
    ]
  }

  static func persistentVolumeClaim(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let spec = object.value(at: "spec")
    let volume = spec.string(at: "volumeName")
    var capacity = ""
    var modes = ""
    if !volume.isEmpty {
      capacity = CellText.quantity(object.optionalValue(at: "status", "capacity", "storage"))
      modes = CellText.accessModes(object.strings(at: "status", "accessModes"))
    }
    return [
      name(object), .string(phase(object)), .string(volume), .string(capacity), .string(modes),
      .string(storageClass(object)), unset(spec, "volumeAttributesClassName"), CellText.age(object, now: now),
      unset(spec, "volumeMode"),
    ]
  }

  private static func phase(_ object: JSONValue) -> String {
    object.hasValue(at: "metadata", "deletionTimestamp")
      ? "Terminating" : object.string(at: "status", "phase")
  }

  /// The class of a volume or claim; the annotation it once was still comes first.
  static func storageClass(_ object: JSONValue) -> String {
    object.optionalString(at: "metadata", "annotations", "volume.beta.kubernetes.io/storage-class")
      ?? object.string(at: "spec", "storageClassName")
  }

  private static func unset(_ spec: JSONValue, _ field: String) -> JSONValue {
    .string(spec.optionalString(at: field) ?? "<unset>")
  }

  static func storageClass(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let isDefault = ["storageclass.kubernetes.io", "storageclass.beta.kubernetes.io"].contains {
      object.string(at: "metadata", "annotations", "\($0)/is-default-class") == "true"
    }
    return [
      .string(object.string(at: "metadata", "name") + (isDefault ? " (default)" : "")),
      .string(object.string(at: "provisioner")),
      .string(object.optionalString(at: "reclaimPolicy") ?? "Delete"),
      .string(object.optionalString(at: "volumeBindingMode") ?? "Immediate"),
      .bool(object.bool(at: "allowVolumeExpansion")),
      CellText.age(object, now: now),
    ]
  }

  static func volumeAttributesClass(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    [name(object), .string(object.string(at: "driverName")), CellText.age(object, now: now)]
  }

  static func volumeAttachment(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    [
      name(object), .string(object.string(at: "spec", "attacher")),
      .string(object.string(at: "spec", "source", "persistentVolumeName")),
      .string(object.string(at: "spec", "nodeName")),
      .bool(object.bool(at: "status", "attached")), CellText.age(object, now: now),
    ]
  }

  static func csiNode(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    [
      name(object), .integer(Int64(object.array(at: "spec", "drivers").count)),
      CellText.age(object, now: now),
    ]
  }

  static func csiDriver(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let spec = object.value(at: "spec")
    let modes = spec.strings(at: "volumeLifecycleModes")
    let tokens =
      spec.hasValue(at: "tokenRequests")
      ? spec.array(at: "tokenRequests").map { $0.string(at: "audience") }.commaJoined() : "<unset>"
    return [
      name(object), .bool(spec.optionalBool(at: "attachRequired") ?? true),
      .bool(spec.bool(at: "podInfoOnMount")),
      .bool(spec.bool(at: "storageCapacity")), .string(tokens), .bool(spec.bool(at: "requiresRepublish")),
      .string(modes.isEmpty ? "<none>" : modes.commaJoined()), CellText.age(object, now: now),
    ]
  }

  static func csiStorageCapacity(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let capacity = object.optionalValue(at: "capacity")
    return [
      name(object), .string(object.string(at: "storageClassName")),
      .string(capacity == nil ? "<unset>" : CellText.quantity(capacity)),
    ]
  }

  private static func name(_ object: JSONValue) -> JSONValue {
    .string(object.string(at: "metadata", "name"))
  }
}
