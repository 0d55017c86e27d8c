internal import KubeObject
internal import ValidationCore
internal import WorkloadStrategies

/// Persistent volumes: capacity, modes, and exactly one kind of volume, which never changes.
enum PersistentVolumeValidation {
  private static let spec = FieldPath("spec")

  /// The members of a spec that are kinds of volumes.
  private static let sources = [
    "hostPath", "gcePersistentDisk", "awsElasticBlockStore", "glusterfs", "flocker", "nfs", "rbd", "quobyte",
    "cephfs", "iscsi", "cinder", "fc", "azureFile", "vsphereVolume", "photonPersistentDisk", "portworxVolume",
    "azureDisk", "scaleIO", "local", "storageos", "csi", "flexVolume",
  ]

  static func fillDefaults(_ volume: inout JSONValue) {
    if volume["status"] == nil { volume["status"] = [:] }
    volume.updateIfPresent("status") { $0.setDefaultIfEmpty("phase", "Pending") }
    volume.updateIfPresent("spec") { spec in
      spec.setDefaultIfEmpty("persistentVolumeReclaimPolicy", "Retain")
      spec.setDefault("volumeMode", "Filesystem")
      spec.updateIfPresent("hostPath") { $0.setDefault("type", "") }
      spec.updateIfPresent("iscsi") { $0.setDefaultIfEmpty("iscsiInterface", "default") }
      spec.updateIfPresent("rbd") { rbd in
        rbd.setDefaultIfEmpty("pool", "rbd")
        rbd.setDefaultIfEmpty("user", "admin")
        rbd.setDefaultIfEmpty("keyring", "/etc/ceph/keyring")
      }
      spec.updateIfPresent("azureDisk") { disk in
        disk.setDefault("cachingMode", "ReadWrite")
        disk.setDefault("kind", "Shared")
        disk.setDefault("fsType", "ext4")
        disk.setDefault("readOnly", false)
      }
      spec.updateIfPresent("scaleIO") { disk in
        disk.setDefaultIfEmpty("storageMode", "ThinProvisioned")
        disk.setDefaultIfEmpty("fsType", "xfs")
      }
    }
  }

  static func check(_ volume: JSONValue, _ errors: inout FieldErrors) {
    let values = volume.value(at: "spec")
    if values.array(at: "accessModes").isEmpty { errors.required(spec.child("accessModes"), "") }
    ClaimValidation.checkModes(values.strings(at: "accessModes"), spec.child("accessModes"), &errors)
    checkCapacity(values, &errors)
    let policy = values.string(at: "persistentVolumeReclaimPolicy")
    if !policy.isEmpty {
      Checks.oneOf(
        policy, ["Delete", "Recycle", "Retain"], spec.child("persistentVolumeReclaimPolicy"), &errors)
    }
    if let affinity = values.optionalValue(at: "nodeAffinity"), !affinity.hasValue(at: "required") {
      errors.required(spec.child("nodeAffinity").child("required"), "must specify required node constraints")
    }
    if let required = values.optionalValue(at: "nodeAffinity", "required") {
      AffinityValidation.checkNodeSelector(required, spec.child("nodeAffinity", "required"), &errors)
    }
    checkSources(values, &errors)
    if policy == "Recycle", isRoot(values.string(at: "hostPath", "path")) {
      errors.forbidden(
        spec.child("persistentVolumeReclaimPolicy"), "may not be 'recycle' for a hostPath mount of '/'")
    }
    let storageClass = values.string(at: "storageClassName")
    if !storageClass.isEmpty { Checks.subdomain(storageClass, spec.child("storageClassName"), &errors) }
    if let mode = values.optionalString(at: "volumeMode") {
      Checks.oneOf(mode, ["Block", "Filesystem"], spec.child("volumeMode"), &errors)
    }
    if let attributes = values.optionalString(at: "volumeAttributesClassName") {
      let path = spec.child("volumeAttributesClassName")
      if attributes.isEmpty {
        errors.required(path, "an empty string is disallowed")
      } else {
        Checks.subdomain(attributes, path, &errors)
      }
      if !values.hasValue(at: "csi") {
        errors.required(
          spec.child("csi"), "has to be specified when using volumeAttributesClassName")
      }
    }
  }

  private static func checkCapacity(_ values: JSONValue, _ errors: inout FieldErrors) {
    let path = spec.child("capacity")
    let capacity = values.stringPairs(at: "capacity")
    if capacity.isEmpty { errors.required(path, "") }
    if capacity.count != 1 || capacity.first?.key != "storage" {
      errors.notSupported(path, values.value(at: "capacity"), ["storage"])
    }
    for (name, text) in capacity { ClaimValidation.checkPositive(text, path.key(name), &errors) }
  }

  private static func checkSources(_ values: JSONValue, _ errors: inout FieldErrors) {
    var found = 0
    for source in sources {
      guard let volume = values.optionalValue(at: source) else { continue }
      let path = spec.child(source)
      found += 1
      if found > 1 {
        errors.forbidden(path, "may not specify more than 1 volume type")
      } else {
        check(volume, source, values, path, &errors)
      }
    }
    if found == 0 { errors.required(spec, "must specify a volume type") }
  }

  private static func check(
    _ volume: JSONValue, _ source: String, _ values: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    func require(_ field: String) {
      if volume.string(at: field).isEmpty { errors.required(path.child(field), "") }
    }
    switch source {
    case "hostPath", "local":
      require("path")
      let directory = volume.string(at: "path")
      if MountValidation.hasBacksteps(directory) {
        errors.invalid(path.child("path"), .string(directory), "must not contain '..'")
      }
      if source == "local", !values.hasValue(at: "nodeAffinity") {
        errors.required(spec.child("nodeAffinity"), "Local volume requires node affinity")
      }
      if source == "hostPath", let type = volume.optionalString(at: "type") {
        let known = [
          "", "BlockDevice", "CharDevice", "Directory", "DirectoryOrCreate", "File", "FileOrCreate", "Socket",
        ]
        Checks.oneOf(type, known, path.child("type"), &errors)
      }
    case "nfs":
      require("server")
      require("path")
      let directory = volume.string(at: "path")
      if !directory.isEmpty && !directory.hasPrefix("/") {
        errors.invalid(path.child("path"), .string(directory), "must be an absolute path")
      }
    case "csi":
      Checks.csiDriverName(volume.string(at: "driver"), path.child("driver"), &errors)
      require("volumeHandle")
    case "iscsi":
      for field in ["targetPortal", "iqn"] { require(field) }
    case "azureDisk":
      for field in ["diskName", "diskURI"] { require(field) }
    case "gcePersistentDisk": require("pdName")
    case "awsElasticBlockStore", "cinder": require("volumeID")
    case "vsphereVolume": require("volumePath")
    case "flexVolume": require("driver")
    default: break
    }
  }

  private static func isRoot(_ path: String) -> Bool {
    path.hasPrefix("/") && path.split(separator: "/").allSatisfy { $0 == "." }
  }

  static func checkUpdate(_ new: JSONValue, _ old: JSONValue, _ errors: inout FieldErrors) {
    let after = new.value(at: "spec")
    let before = old.value(at: "spec")
    let isSame = sources.allSatisfy { source in
      var volume = after.value(at: source)
      // A secret for expansion may be added to a volume that has none.
      if source == "csi", !before.hasValue(at: "csi", "controllerExpandSecretRef") {
        volume.remove("controllerExpandSecretRef")
      }
      return JSONValue.areEquivalent(volume, before[source])
    }
    if !isSame {
      errors.forbidden(
        spec.child("persistentvolumesource"), "spec.persistentvolumesource is immutable after creation")
    }
    Checks.unchanged(after["volumeMode"], before["volumeMode"], FieldPath("volumeMode"), &errors)
    if before.hasValue(at: "volumeAttributesClassName"), !after.hasValue(at: "volumeAttributesClassName") {
      errors.forbidden(
        spec.child("volumeAttributesClassName"), "update from non-nil value to nil is forbidden")
    }
    if before.hasValue(at: "nodeAffinity") {
      Checks.unchanged(after["nodeAffinity"], before["nodeAffinity"], FieldPath("nodeAffinity"), &errors)
    }
  }
}
