package import KubeObject
package import KubeSchema

/// Warns of what the API stores of one kind and Tern does not act on. `scripts/generation/features.txt` lists it.
package struct UnusedFields: Sendable {
  private let fields: [UnusedField]
  private let checksUpdates: Bool

  package init(_ kind: GroupVersionKind) {
    let name = "\(kind.group)/\(kind.kind)"
    fields = unusedFieldsTable[name] ?? []
    // These two are updated most often. An update cannot add such a field to a pod.
    checksUpdates = name != "/Pod" && name != "coordination.k8s.io/Lease"
  }

  /// Returns a warning for the first use of each field that the old object did not use.
  package func warnings(_ new: JSONValue, _ old: JSONValue?) -> [String] {
    guard old == nil || checksUpdates else { return [] }
    var warnings: [String] = []
    for field in fields {
      guard let path = field.firstUse(in: new) else { continue }
      if let old, field.firstUse(in: old) != nil { continue }
      warnings.append(path.isEmpty ? field.note : "\(path.dropFirst()): \(field.note)")
    }
    return warnings
  }
}

struct UnusedField: Sendable {
  /// Nil stands for each element of a list or map.
  private let steps: [String?]
  /// A value that asks for what Tern does anyway.
  private let harmless: JSONValue
  let note: String

  /// - path: Names and `*`, joined by dots. It is empty for a whole kind.
  init(_ path: String, _ note: String, harmless: JSONValue = .null) {
    steps = path.split(separator: ".").map { (step) -> String? in step == "*" ? nil : String(step) }
    self.note = note
    self.harmless = harmless
  }

  /// Returns a path such as `.spec.volumes[1].fc`. It is built on the way back, so a miss allocates nothing.
  func firstUse(in value: JSONValue, depth: Int = 0) -> String? {
    guard depth < steps.count else { return isUse(value) ? "" : nil }
    if let name = steps[depth] {
      guard let member = value[name], let rest = firstUse(in: member, depth: depth + 1) else { return nil }
      return ".\(name)\(rest)"
    }
    if let elements = value.array {
      for (index, element) in elements.enumerated() {
        if let rest = firstUse(in: element, depth: depth + 1) { return "[\(index)]\(rest)" }
      }
    } else if let members = value.object {
      for (key, member) in members {
        if let rest = firstUse(in: member, depth: depth + 1) { return "[\(shortened(key))]\(rest)" }
      }
    }
    return nil
  }

  private func isUse(_ value: JSONValue) -> Bool {
    switch value {
    case .null: false
    case .bool(let isOn): isOn
    case .array(let elements): !elements.isEmpty
    case .object(let members): !members.isEmpty
    case .string(let text): !text.isEmpty && value != harmless
    case .number: value != harmless
    }
  }
}
