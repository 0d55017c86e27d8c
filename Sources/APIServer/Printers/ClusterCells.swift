internal import KubeObject
internal import ValidationCore

/// Rows of nodes, namespaces, configuration, quotas, events and leases.
enum ClusterCells {
  static func node(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    var status = "Unknown"
    if let ready = object.array(at: "status", "conditions").last(where: { $0.string(at: "type") == "Ready" })
    {
      status = ready.string(at: "status") == "True" ? "Ready" : "NotReady"
    }
    if object.bool(at: "spec", "unschedulable") { status += ",SchedulingDisabled" }
    let roles = nodeRoles(object)
    let info = object.value(at: "status", "nodeInfo")
    func address(_ type: String) -> JSONValue {
      let address = object.array(at: "status", "addresses").first { $0.string(at: "type") == type }
      return .string(address?.string(at: "address") ?? "<none>")
    }
    func known(_ name: String) -> JSONValue {
      let text = info.string(at: name)
      return .string(text.isEmpty ? "<unknown>" : text)
    }
    return [
      name(object), .string(status), .string(roles.isEmpty ? "<none>" : roles.commaJoined()),
      CellText.age(object, now: now), .string(info.string(at: "kubeletVersion")), address("InternalIP"),
      address("ExternalIP"), known("osImage"), known("kernelVersion"), known("containerRuntimeVersion"),
    ]
  }

  /// Roles are labels: node-role.kubernetes.io/<role>, and kubernetes.io/role=<role>.
  private static func nodeRoles(_ node: JSONValue) -> [String] {
    let prefix = "node-role.kubernetes.io/"
    var roles: [String] = []
    for (key, value) in node.stringPairs(at: "metadata", "labels") {
      if key.hasPrefix(prefix) {
        roles.append(String(key.dropFirst(prefix.count)))
      } else if key == "kubernetes.io/role" {
        roles.append(value)
      }
    }
    return roles.filter { !$0.isEmpty }.sortedUnique()
  }

  static func namespace(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    [name(object), .string(object.string(at: "status", "phase")), CellText.age(object, now: now)]
  }

  static func secret(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    [
      name(object), .string(object.string(at: "type")), .integer(Int64(object.object(at: "data").count)),
      CellText.age(object, now: now),
    ]
  }

  static func configMap(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let count = object.object(at: "data").count + object.object(at: "binaryData").count
    return [name(object), .integer(Int64(count)), CellText.age(object, now: now)]
  }

  /// Kinds of which only the name and the age are shown.
  static func nameAndAge(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    [name(object), CellText.age(object, now: now)]
  }

  static func componentStatus(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    guard let healthy = object.condition("Healthy", in: "conditions") else {
      return [name(object), .string("Unknown"), .string(""), .string("")]
    }
    let status =
      switch healthy.string(at: "status") {
      case "True": "Healthy"
      case "False": "Unhealthy"
      default: "Unknown"
      }
    return [
      name(object), .string(status), .string(healthy.string(at: "message")),
      .string(healthy.string(at: "error")),
    ]
  }

  static func resourceQuota(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    var requests: [String] = []
    var limits: [String] = []
    let hard = object.value(at: "status", "hard")
    let used = object.value(at: "status", "used")
    for resource in object.object(at: "status", "hard").keys.sortedByBytes() {
      let text = "\(resource): \(CellText.quantity(used[resource]))/\(CellText.quantity(hard[resource]))"
      if resource.hasPrefix("limits.") { limits.append(text) } else { requests.append(text) }
    }
    return [
      name(object), .string(requests.joined(separator: ", ")), .string(limits.joined(separator: ", ")),
      CellText.age(object, now: now),
    ]
  }

  /// Core's and events.k8s.io's form alike: what differs is only the members' names.
  static func event(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    func field(_ names: String...) -> JSONValue? {
      for name in names { if let value = object.optionalValue(at: name) { return value } }
      return nil
    }
    func since(_ moment: JSONValue?) -> String { CellText.since(moment, now: now) }
    let eventTime = object.optionalValue(at: "eventTime")
    let first = since(field("firstTimestamp", "deprecatedFirstTimestamp") ?? eventTime)
    var last = field("lastTimestamp", "deprecatedLastTimestamp").map(since) ?? first
    var count = field("count", "deprecatedCount")?.int64 ?? 0
    if let series = object.optionalValue(at: "series") {
      last = since(series["lastObservedTime"])
      count = series.int64(at: "count")
    } else if count == 0 {
      count = 1
    }
    let regarding = field("involvedObject", "regarding") ?? .null
    let regardingName = regarding.string(at: "name")
    let target =
      regarding.string(at: "kind").lowercased() + (regardingName.isEmpty ? "" : "/\(regardingName)")
    return [
      .string(last), .string(object.string(at: "type")), .string(object.string(at: "reason")),
      .string(target),
      .string(regarding.string(at: "fieldPath")), .string(eventSource(object)),
      .string(trimmed(field("message", "note")?.string ?? "")), .string(first), .integer(count),
      name(object),
    ]
  }

  private static func eventSource(_ event: JSONValue) -> String {
    let source = event.optionalValue(at: "source") ?? event.value(at: "deprecatedSource")
    func first(_ texts: String...) -> String { texts.first { !$0.isEmpty } ?? "" }
    let component = first(
      source.string(at: "component"), event.string(at: "reportingComponent"),
      event.string(at: "reportingController"))
    let instance = first(source.string(at: "host"), event.string(at: "reportingInstance"))
    return instance.isEmpty ? component : "\(component), \(instance)"
  }

  private static func trimmed(_ text: String) -> String {
    guard let start = text.firstIndex(where: { !$0.isWhitespace }),
      let end = text.lastIndex(where: { !$0.isWhitespace })
    else { return "" }
    return String(text[start...end])
  }

  static func lease(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    [name(object), .string(object.string(at: "spec", "holderIdentity")), CellText.age(object, now: now)]
  }

  static func leaseCandidate(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let spec = object.value(at: "spec")
    return [
      name(object), .string(spec.string(at: "leaseName")), .string(spec.string(at: "binaryVersion")),
      .string(spec.string(at: "emulationVersion")), CellText.age(object, now: now),
    ]
  }

  static func status(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    [
      .string(object.string(at: "status")), .string(object.string(at: "reason")),
      .string(object.string(at: "message")),
    ]
  }

  private static func name(_ object: JSONValue) -> JSONValue {
    .string(object.string(at: "metadata", "name"))
  }
}
