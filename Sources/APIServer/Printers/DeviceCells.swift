internal import KubeObject
internal import ValidationCore

/// Rows of dynamic resources (KEP-4381) and of pod groups (KEP-4671).
enum DeviceCells {
  static func resourceClaim(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let deleted = object.hasValue(at: "metadata", "deletionTimestamp")
    var states = deleted ? ["deleted"] : []
    if object.hasValue(at: "status", "allocation") {
      states.append("allocated")
      if !object.array(at: "status", "reservedFor").isEmpty { states.append("reserved") }
    } else if !deleted {
      states.append("pending")
    }
    return [name(object), .string(states.commaJoined()), CellText.age(object, now: now)]
  }

  static func resourceSlice(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let spec = object.value(at: "spec")
    return [
      name(object), .string(spec.string(at: "nodeName")), .string(spec.string(at: "driver")),
      .string(spec.string(at: "pool", "name")), CellText.age(object, now: now),
    ]
  }

  static func deviceTaintRule(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let taint = object.value(at: "spec", "taint")
    let added = taint.optionalValue(at: "timeAdded")
    return [
      name(object), .string(taint.string(at: "key")), .string(taint.string(at: "value")),
      .string(taint.string(at: "effect")),
      .string(added == nil ? "" : CellText.since(added, now: now)), CellText.age(object, now: now),
    ]
  }

  static func resourcePoolStatusRequest(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let pools = object.array(at: "status", "pools")
    func sum(_ field: String) -> JSONValue {
      .string("\(pools.reduce(Int64(0)) { $0 &+ $1.int64(at: field) })")
    }
    let errors = pools.count { !$0.string(at: "validationError").isEmpty }
    let condition = object.array(at: "status", "conditions").last { $0.string(at: "status") == "True" }
    return [
      name(object), .string(object.string(at: "spec", "driver")), sum("totalDevices"),
      sum("availableDevices"),
      sum("allocatedDevices"), sum("unavailableDevices"), .string("\(errors)"),
      .integer(object.int64(at: "status", "poolCount")), .string(condition?.string(at: "type") ?? "Pending"),
      .string(condition.map { CellText.since($0["lastTransitionTime"], now: now) } ?? ""),
    ]
  }

  static func podGroup(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let policy = object.value(at: "spec", "schedulingPolicy")
    let policyName = policy.hasValue(at: "gang") ? "Gang" : policy.hasValue(at: "basic") ? "Basic" : "<none>"
    let workload = object.optionalString(at: "spec", "podGroupTemplateRef", "workload", "workloadName")
    let scheduled = object.array(at: "status", "conditions").last
    let status = scheduled.map {
      $0.string(at: "status") == "True" ? $0.string(at: "type") : $0.string(at: "reason")
    }
    return [
      name(object), .string(policyName), .string(workload ?? "<none>"), .string(status ?? "Pending"),
      CellText.age(object, now: now),
    ]
  }

  private static func name(_ object: JSONValue) -> JSONValue {
    .string(object.string(at: "metadata", "name"))
  }
}
