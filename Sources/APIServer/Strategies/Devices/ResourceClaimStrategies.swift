internal import KubeObject
internal import KubePatch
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
    rules.separateStatus(generation: false, statusKeepsMetadata: true)
    rules.resetFields = { $1 == "status" ? $0.without(["metadata"]) : $0 }
    rules.allowsUnconditionalUpdate = true
    rules.defaults = { object in object.updateIfPresent("spec") { fillDefaults(&$0) } }
    rules.prepareForUpdate = { [separate = rules.prepareForUpdate] new, old, context in
      separate(&new, old, context)
      if context.subresource == "status" { ClaimStatusValidation.dropDeallocatedDevices(&new, old) }
    }
    rules.validate = { object, errors, _ in
      DeviceClaimValidation.check(object.value(at: "spec"), spec, &errors)
    }
    rules.validateUpdate = { new, old, errors, context in
      if context.subresource == "status" {
        ClaimStatusValidation.check(new, old, &errors)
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
      DeviceClaimValidation.check(object.value(at: "spec", "spec"), spec.child("spec"), &errors)
    }
    rules.validateUpdate = { new, old, errors, _ in Checks.unchanged(new["spec"], old["spec"], spec, &errors)
    }
  }

  private static let deviceClass = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.hasGeneration = true
    rules.prepareForCreate = { object, _ in object.set("metadata", "generation", to: 1) }
    rules.prepareForUpdate = { new, old, _ in countSpec(&new, old) }
    rules.validate = { object, errors, _ in
      DeviceClaimValidation.checkClass(object.value(at: "spec"), old: nil, spec, &errors)
    }
    rules.validateUpdate = { new, old, errors, _ in
      DeviceClaimValidation.checkClass(new.value(at: "spec"), old: old["spec"], spec, &errors)
    }
  }

  private static let slice = Strategy.made { rules in
    rules.allowsUnconditionalUpdate = true
    rules.hasGeneration = true
    rules.prepareForCreate = { object, context in
      object.set("metadata", "generation", to: 1)
      stampTaints(&object, context.now)
    }
    rules.prepareForUpdate = { new, old, context in
      stampTaints(&new, context.now)
      countSpec(&new, old)
    }
    rules.warnings = { slice, _ in
      let driver = slice.string(at: "spec", "driver")
      if driver == driver.lowercased() { return [] }
      return [
        "spec.driver: driver names should be lowercase; \(goQuoted(driver)) contains uppercase characters"
      ]
    }
    rules.validate = { object, errors, _ in ResourceSliceValidation.check(object.value(at: "spec"), &errors) }
    rules.validateUpdate = { new, old, errors, _ in
      ResourceSliceValidation.check(new.value(at: "spec"), &errors)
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
    rules.prepareForUpdate = { [separateStatus = rules.prepareForUpdate] new, old, context in
      // Tolerations count from the time at which the effect began.
      let before = old.value(at: "spec", "taint")
      new.updateIfPresent("spec") { spec in
        spec.updateIfPresent("taint") { taint in
          if taint["effect"] != before["effect"], taint["timeAdded"] == before["timeAdded"] {
            taint["timeAdded"] = nil
          }
          taint.setDefault("timeAdded", .string(context.now.text))
        }
      }
      separateStatus(&new, old, context)
    }
    rules.validateBoth { DeviceChecks.taint($0.value(at: "spec", "taint"), spec.child("taint"), &$1) }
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

  private static func stampTaints(_ slice: inout JSONValue, _ now: Timestamp) {
    slice.updateIfPresent("spec") { spec in
      spec.updateEach("devices") { device in
        device.updateEach("taints") { $0.setDefault("timeAdded", .string(now.text)) }
      }
    }
  }
}
