internal import KubeObject
internal import KubePatch
internal import KubeSchema
internal import ValidationCore

/// PersistentVolume, PersistentVolumeClaim and the kinds of storage.k8s.io.
enum VolumeStrategies {
  static let table: [GroupKind: Strategy] = [
    GroupKind(group: "", kind: "PersistentVolume"): persistentVolume,
    GroupKind(group: "", kind: "PersistentVolumeClaim"): persistentVolumeClaim,
    GroupKind(group: group, kind: "StorageClass"): storageClass,
    GroupKind(group: group, kind: "VolumeAttributesClass"): volumeAttributesClass,
    GroupKind(group: group, kind: "VolumeAttachment"): volumeAttachment,
    GroupKind(group: group, kind: "CSIDriver"): csiDriver,
    GroupKind(group: group, kind: "CSINode"): csiNode,
    GroupKind(group: group, kind: "CSIStorageCapacity"): csiStorageCapacity,
  ]
  private static let group = "storage.k8s.io"

  private static let persistentVolume = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.defaults = { PersistentVolumeValidation.fillDefaults(&$0) }
    rules.prepareForCreate = { volume, context in
      volume["status"] = ["phase": "Pending", "lastPhaseTransitionTime": .string(context.now.text)]
    }
    rules.prepareForUpdate = { new, old, context in
      guard context.subresource == "status" else { return StatusStrategy.keep("status", in: &new, of: old) }
      StatusStrategy.statusUpdate(&new, old)
      let moment = new.optionalValue(at: "status", "lastPhaseTransitionTime")
      if new.string(at: "status", "phase") != old.string(at: "status", "phase"),
        moment == nil || moment == old.optionalValue(at: "status", "lastPhaseTransitionTime")
      {
        new.set("status", "lastPhaseTransitionTime", to: .string(context.now.text))
      }
    }
    rules.validate = { volume, errors, _ in PersistentVolumeValidation.check(volume, &errors) }
    rules.validateUpdate = { new, old, errors, context in
      if context.subresource == "status" { return }
      PersistentVolumeValidation.check(new, &errors)
      PersistentVolumeValidation.checkUpdate(new, old, &errors)
    }
  }

  private static let persistentVolumeClaim = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.defaults = { claim in
      if claim["status"] == nil { claim["status"] = [:] }
      claim.updateIfPresent("status") { $0.setDefaultIfEmpty("phase", "Pending") }
      claim.updateIfPresent("spec") { $0.setDefault("volumeMode", "Filesystem") }
    }
    rules.prepareForCreate = { claim, _ in
      claim["status"] = ["phase": "Pending"]
      claim.updateIfPresent("spec") { ClaimValidation.alignDataSources(&$0) }
    }
    rules.prepareForUpdate = { new, old, context in
      if context.subresource == "status" {
        StatusStrategy.statusUpdate(&new, old)
        return
      }
      StatusStrategy.keep("status", in: &new, of: old)
      new.updateIfPresent("spec") { ClaimValidation.alignDataSources(&$0) }
    }
    rules.warnings = { claim, _ in ClaimValidation.warnings(claim) }
    rules.validate = { claim, errors, _ in
      ClaimValidation.check(claim.value(at: "spec"), FieldPath("spec"), &errors)
    }
    rules.validateUpdate = { new, old, errors, context in
      if context.subresource == "status" { return ClaimValidation.checkStatus(new, &errors) }
      ClaimValidation.check(new.value(at: "spec"), FieldPath("spec"), &errors)
      ClaimValidation.checkUpdate(new, old, &errors)
    }
  }

  private static let storageClass = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.defaults = { object in
      object.setDefault("reclaimPolicy", "Delete")
      object.setDefault("volumeBindingMode", "Immediate")
    }
    rules.validate = { object, errors, _ in StorageClassValidation.check(object, &errors) }
    rules.validateUpdate = { new, old, errors, _ in
      for field in ["parameters", "provisioner", "reclaimPolicy", "volumeBindingMode"] {
        Checks.unchanged(new[field], old[field], FieldPath(field), &errors)
      }
      StorageClassValidation.check(new, &errors)
    }
  }

  private static let volumeAttributesClass = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.validate = { object, errors, _ in
      Checks.csiDriverName(object.string(at: "driverName"), FieldPath("driverName"), &errors)
      StorageClassValidation.checkParameters(object, mayBeEmpty: false, &errors)
    }
    rules.validateUpdate = { new, old, errors, _ in
      for field in ["driverName", "parameters"] where !JSONValue.areEquivalent(new[field], old[field]) {
        errors.forbidden(FieldPath(field), "updates to \(field) are forbidden.")
      }
    }
  }

  private static let volumeAttachment = Strategy.made { rules in
    rules.resetFields = { $1 == "status" ? $0.without(["metadata"]) : $0 }
    rules.allowsUnconditionalUpdate = false
    rules.separateStatus(generation: false, statusKeepsMetadata: true)
    rules.validate = { object, errors, _ in StorageClassValidation.checkAttachment(object, &errors) }
    rules.validateUpdate = { new, old, errors, context in
      if context.subresource == "status" { return StorageClassValidation.checkAttachmentStatus(new, &errors) }
      Checks.unchanged(new["spec"], old["spec"], FieldPath("spec"), &errors)
    }
  }

  private static let csiDriver = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = false
    rules.defaults = { object in
      if object["spec"] == nil { object["spec"] = [:] }
      object.updateIfPresent("spec") { spec in
        spec.setDefault("attachRequired", true)
        spec.setDefault("podInfoOnMount", false)
        spec.setDefault("storageCapacity", false)
        spec.setDefault("fsGroupPolicy", "ReadWriteOnceWithFSType")
        if spec.isEmpty(at: "volumeLifecycleModes") { spec["volumeLifecycleModes"] = ["Persistent"] }
        spec.setDefault("requiresRepublish", false)
        spec.setDefault("seLinuxMount", false)
      }
    }
    rules.prepareForUpdate = { new, old, _ in
      guard !JSONValue.areEquivalent(new["spec"], old["spec"]) else { return }
      new.set("metadata", "generation", to: .integer(old.int64(at: "metadata", "generation") &+ 1))
    }
    rules.validate = { object, errors, _ in CSIValidation.checkDriver(object, &errors) }
    rules.warnings = { new, old in CSIValidation.driverWarnings(new, old) }
    rules.validateUpdate = { new, old, errors, _ in
      let spec = FieldPath("spec")
      for field in ["attachRequired", "volumeLifecycleModes"] {
        Checks.unchanged(new.at("spec", field), old.at("spec", field), spec.child(field), &errors)
      }
      CSIValidation.checkDriver(new, &errors)
    }
  }

  private static let csiNode = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = false
    rules.validate = { object, errors, _ in CSIValidation.checkNode(object, &errors) }
    rules.validateUpdate = { new, old, errors, _ in
      CSIValidation.checkNode(new, &errors)
      CSIValidation.checkNodeUpdate(new, old, &errors)
    }
  }

  private static let csiStorageCapacity = Strategy.made { rules in
    rules.validate = { object, errors, _ in CSIValidation.checkCapacity(object, &errors) }
    rules.validateUpdate = { new, old, errors, _ in
      CSIValidation.checkCapacity(new, &errors)
      for field in ["nodeTopology", "storageClassName"] {
        Checks.unchanged(new[field], old[field], FieldPath(field), &errors)
      }
    }
  }
}
