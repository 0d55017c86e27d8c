internal import KubeObject
internal import ValidationCore

/// Rows of what says who may do what: bindings, certificates, admission, flow control, priorities.
enum AccessCells {
  static func roleBinding(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let role = object.value(at: "roleRef")
    var users: [String] = []
    var groups: [String] = []
    var accounts: [String] = []
    for subject in object.array(at: "subjects") {
      switch subject.string(at: "kind") {
      case "ServiceAccount":
        accounts.append("\(subject.string(at: "namespace"))/\(subject.string(at: "name"))")
      case "User": users.append(subject.string(at: "name"))
      case "Group": groups.append(subject.string(at: "name"))
      default: break
      }
    }
    return [
      name(object), .string("\(role.string(at: "kind"))/\(role.string(at: "name"))"),
      CellText.age(object, now: now),
    ] + [users, groups, accounts].map { .string($0.joined(separator: ", ")) }
  }

  static func certificateSigningRequest(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let spec = object.value(at: "spec")
    let signer = spec.string(at: "signerName")
    let duration = spec.optionalInt64(at: "expirationSeconds").map { HumanDuration.text(seconds: $0) }
    func has(_ type: String) -> Bool { object.condition(type, in: "status", "conditions") != nil }
    var condition = has("Denied") ? "Denied" : has("Approved") ? "Approved" : "Pending"
    if has("Failed") { condition += ",Failed" }
    if !object.string(at: "status", "certificate").isEmpty { condition += ",Issued" }
    return [
      name(object), CellText.age(object, now: now), .string(signer.isEmpty ? "<none>" : signer),
      .string(spec.string(at: "username")), .string(duration ?? "<none>"), .string(condition),
    ]
  }

  static func clusterTrustBundle(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    [name(object), .string(object.string(at: "spec", "signerName"))]
  }

  static func podCertificateRequest(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let spec = object.value(at: "spec")
    let outcome = object.array(at: "status", "conditions").map { $0.string(at: "type") }
      .last { ["Denied", "Failed", "Issued"].contains($0) }
    let annotations = spec.stringPairs(at: "unverifiedUserAnnotations")
    return [
      name(object), .string(spec.string(at: "podName")), .string(spec.string(at: "serviceAccountName")),
      .string(spec.string(at: "nodeName")), .string(spec.string(at: "signerName")),
      .string(outcome ?? "Pending"),
      .string(SelectorText.labels(annotations)),
    ]
  }

  static func webhookConfiguration(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    [name(object), .integer(Int64(object.array(at: "webhooks").count)), CellText.age(object, now: now)]
  }

  static func validatingPolicy(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    policy(object, "validations", now)
  }

  static func mutatingPolicy(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    policy(object, "mutations", now)
  }

  private static func policy(_ object: JSONValue, _ list: String, _ now: Timestamp) -> [JSONValue] {
    let kind = object.optionalValue(at: "spec", "paramKind").map {
      "\($0.string(at: "apiVersion"))/\($0.string(at: "kind"))"
    }
    return [
      name(object), .integer(Int64(object.array(at: "spec", list).count)), .string(kind ?? "<unset>"),
      CellText.age(object, now: now),
    ]
  }

  static func policyBinding(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    var parameter = "<unset>"
    if let reference = object.optionalValue(at: "spec", "paramRef") {
      let namespace = reference.string(at: "namespace")
      if !reference.string(at: "name").isEmpty {
        parameter = "\(namespace.isEmpty ? "*" : namespace)/\(reference.string(at: "name"))"
      } else if let selector = reference.optionalValue(at: "selector") {
        parameter = CellText.selector(selector)
      }
    }
    return [
      name(object), .string(object.string(at: "spec", "policyName")), .string(parameter),
      CellText.age(object, now: now),
    ]
  }

  static func flowSchema(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let spec = object.value(at: "spec")
    return [
      name(object), .string(spec.string(at: "priorityLevelConfiguration", "name")),
      .integer(spec.int64(at: "matchingPrecedence")),
      .string(spec.optionalString(at: "distinguisherMethod", "type") ?? "<none>"),
      CellText.age(object, now: now),
      .string(object.condition("Dangling", in: "status", "conditions")?.string(at: "status") ?? "?"),
    ]
  }

  static func priorityLevelConfiguration(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let limited = object.value(at: "spec", "limited")
    let queuing = limited.value(at: "limitResponse", "queuing")
    func number(_ part: JSONValue, _ name: String) -> JSONValue {
      part.isNull ? .string("<none>") : .integer(part.int64(at: name))
    }
    return [
      name(object), .string(object.string(at: "spec", "type")), number(limited, "nominalConcurrencyShares"),
      number(queuing, "queues"), number(queuing, "handSize"), number(queuing, "queueLengthLimit"),
      CellText.age(object, now: now),
    ]
  }

  static func priorityClass(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    [
      name(object), .integer(object.int64(at: "value")), .bool(object.bool(at: "globalDefault")),
      CellText.age(object, now: now), .string(object.string(at: "preemptionPolicy")),
    ]
  }

  static func runtimeClass(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    [name(object), .string(object.string(at: "handler")), CellText.age(object, now: now)]
  }

  static func storageVersion(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let versions = object.array(at: "status", "storageVersions").map {
      "\($0.string(at: "apiServerID"))=\($0.string(at: "encodingVersion"))"
    }
    return [
      name(object), .string(object.optionalString(at: "status", "commonEncodingVersion") ?? "<unset>"),
      .string(CellText.firstThree(versions, none: "<unset>")), CellText.age(object, now: now),
    ]
  }

  static func storageVersionMigration(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let resource = object.value(at: "spec", "resource")
    let conditions = object.array(at: "status", "conditions").filter { $0.string(at: "status") == "True" }
    return [
      name(object), .string("\(resource.string(at: "resource")).\(resource.string(at: "group"))"),
      .string(conditions.last?.string(at: "type") ?? ""),
    ]
  }

  /// Which server answers for a group version, and whether it does.
  static func apiService(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let service = object.optionalValue(at: "spec", "service").map {
      "\($0.string(at: "namespace"))/\($0.string(at: "name"))"
    }
    var available = "Unknown"
    if let condition = object.condition("Available", in: "status", "conditions") {
      available = condition.string(at: "status")
      if available != "True" { available += " (\(condition.string(at: "reason")))" }
    }
    return [name(object), .string(service ?? "Local"), .string(available), CellText.age(object, now: now)]
  }

  private static func name(_ object: JSONValue) -> JSONValue {
    .string(object.string(at: "metadata", "name"))
  }
}
