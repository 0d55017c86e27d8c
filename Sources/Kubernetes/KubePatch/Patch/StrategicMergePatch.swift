package import KubeObject
package import KubeSchema

/// Kubernetes' own merge patch: lists whose type says so are merged by the key of their elements, and directives in
/// the patch tell what else is to happen: `$patch`, `$deleteFromPrimitiveList/…`, `$setElementOrder/…`,
/// `$retainKeys`.
package enum StrategicMergePatch {
  static let maxDepth = 300

  package static func apply(
    _ patch: JSONValue, to target: JSONValue, type: TypeID
  ) throws(PatchError) -> JSONValue {
    guard case .object(let changes) = patch else {
      throw .malformed("a strategic merge patch must be an object")
    }
    return .object(
      try StrategicMerger().merge(changes, into: target.object ?? JSONObject(), .object(type), depth: 0))
  }
}

private struct StrategicMerger {
  private static let directive = "$patch"
  private static let retain = "$retainKeys"
  private static let deletion = "$deleteFromPrimitiveList/"
  private static let order = "$setElementOrder/"

  /// Into one element of a list: each takes as long as the element is. Upstream has no such bound.
  private static let maxMerges = 16

  private let schema = Schema.shared

  private func field(_ name: String, of type: ValueType?) -> FieldInfo? {
    guard case .object(let id) = type else { return nil }
    return schema[id].field(name)
  }

  /// What a member holds; of a map, what all hold.
  private func type(_ name: String, of type: ValueType?) -> ValueType? {
    if case .map(let element) = type { return element }
    return field(name, of: type)?.type
  }

  func merge(
    _ patch: JSONObject, into target: JSONObject, _ type: ValueType?, depth: Int
  ) throws(PatchError) -> JSONObject {
    guard depth < StrategicMergePatch.maxDepth else { throw .malformed("the patch is nested too deeply") }
    if let directive = patch[Self.directive] {
      switch directive.string {
      case "replace":
        var rest = patch
        rest[Self.directive] = nil
        return Self.plain(rest)
      case "delete": return JSONObject()
      case "merge": break
      default:
        throw .malformed("Unknown patch type found: \(directive.string ?? directive.text)")
      }
    }
    var result = target
    if let kept = patch[Self.retain] { try retain(kept, patch, &result) }
    var hasDirectives = false
    for (name, change) in patch {
      if Self.isDirective(name) {
        hasDirectives = true
      } else {
        try set(name, change, patch, &result, type, depth)
      }
    }
    guard hasDirectives else { return result }
    for (name, change) in patch where name.hasPrefix(Self.deletion) {
      let list = String(name.dropFirst(Self.deletion.count))
      guard patch[list] == nil, let there = result[list]?.array else { continue }
      result[list] = .array(try without(change, there))
    }
    for (name, order) in patch where name.hasPrefix(Self.order) {
      let list = String(name.dropFirst(Self.order.count))
      guard patch[list] == nil, let there = result[list]?.array else { continue }
      result[list] = .array(
        try ordered(there, order, key: field(list, of: type)?.patchMergeKey, first: [], before: there))
    }
    return result
  }

  private func set(
    _ name: String, _ change: JSONValue, _ patch: JSONObject, _ result: inout JSONObject, _ type: ValueType?,
    _ depth: Int
  ) throws(PatchError) {
    if change.isNull {
      result[name] = nil
      return
    }
    let info = field(name, of: type)
    switch change {
    case .object where info?.patchReplaces == true: result[name] = Self.plain(change)
    case .object(let fields):
      let there = result[name]?.object ?? JSONObject()
      result[name] = .null
      let merged = try merge(fields, into: there, self.type(name, of: type), depth: depth + 1)
      // `$patch: delete` takes the member itself.
      result[name] = fields[Self.directive]?.string == "delete" ? nil : .object(merged)
    case .array(let items):
      guard let info, info.patchMerges, case .array(let element) = info.type else {
        result[name] = .array(items.map(Self.plain))
        return
      }
      guard let there = result[name]?.array else {
        // Without a list to merge into, elements that share a key all stay, such as port 53 for TCP and UDP.
        var added: [JSONValue] = []
        for item in items where item[Self.directive] == nil {
          guard let fields = item.object else {
            added.append(item)
            continue
          }
          added.append(.object(try merge(fields, into: JSONObject(), element, depth: depth + 1)))
        }
        if let order = patch[Self.order + name] {
          added = try ordered(added, order, key: info.patchMergeKey, first: items, before: [])
        }
        result[name] = .array(added)
        return
      }
      result[name] = .null
      var merged: [JSONValue]
      if let key = info.patchMergeKey {
        merged = try mergeByKey(items, into: there, key, element, depth)
      } else {
        merged = try mergeValues(items, into: there, deleting: patch[Self.deletion + name])
      }
      let order = patch[Self.order + name] ?? .array(items.filter { $0[Self.directive] == nil })
      merged = try ordered(merged, order, key: info.patchMergeKey, first: items, before: there)
      result[name] = .array(merged)
    default: result[name] = change
    }
  }

  /// Removes what `$retainKeys` doesn't name.
  private func retain(
    _ kept: JSONValue, _ patch: JSONObject, _ result: inout JSONObject
  ) throws(PatchError) {
    guard let names = kept.array?.compactMap(\.string) else {
      throw .malformed("the value of $retainKeys must be a list of names")
    }
    let keep = Set(names.map(ExactText.init))
    for (name, value) in patch where !name.hasPrefix("$") && !value.isNull && !keep.contains(ExactText(name))
    {
      throw .malformed("\(name) in the patch is not in its $retainKeys list")
    }
    for name in result.keys where !keep.contains(ExactText(name)) { result[name] = nil }
  }

  /// Values that are new are appended.
  private func mergeValues(
    _ items: [JSONValue], into there: [JSONValue], deleting: JSONValue?
  ) throws(PatchError) -> [JSONValue] {
    var merged = there
    if let deleting { merged = try without(deleting, merged) }
    var known = Set(merged.map { ExactText($0.text) })
    for item in items where known.insert(ExactText(item.text)).inserted { merged.append(item) }
    return merged
  }

  private func without(_ values: JSONValue, _ items: [JSONValue]) throws(PatchError) -> [JSONValue] {
    guard let values = values.array else {
      throw .malformed("the value of $deleteFromPrimitiveList must be a list")
    }
    let gone = Set(values.map { ExactText($0.text) })
    return items.filter { !gone.contains(ExactText($0.text)) }
  }

  private func mergeByKey(
    _ items: [JSONValue], into there: [JSONValue], _ key: String, _ element: ValueType, _ depth: Int
  ) throws(PatchError) -> [JSONValue] {
    if items.contains(where: { $0[Self.directive]?.string == "replace" }) {
      return items.filter { $0[Self.directive] == nil }.map(Self.plain)
    }
    var merged: [JSONValue?] = there
    var places: [ExactText: [Int]] = [:]
    for (index, item) in there.enumerated() {
      if let value = item[key] { places[ExactText(value.text), default: []].append(index) }
    }
    var merges = [Int](repeating: 0, count: there.count + items.count)
    for item in items {
      guard case .object(let change) = item else {
        throw .malformed("a list that is merged by \(key) has an element that is not an object")
      }
      guard let value = change[key] else {
        throw .malformed("map: \(item.text) does not contain declared merge key: \(key)")
      }
      let name = ExactText(value.text)
      if change[Self.directive]?.string == "delete" {
        for place in places.removeValue(forKey: name) ?? [] { merged[place] = nil }
      } else if let place = places[name]?.first, let old = merged[place]?.object {
        merges[place] += 1
        guard merges[place] <= Self.maxMerges else {
          throw .malformed("the patch names the element \(key)=\(name) more than \(Self.maxMerges) times")
        }
        merged[place] = .object(try merge(change, into: old, element, depth: depth + 1))
      } else {
        places[name] = [merged.count]
        merged.append(.object(try merge(change, into: JSONObject(), element, depth: depth + 1)))
      }
    }
    return merged.compactMap { $0 }
  }

  /// The elements in the order that the patch asks for; those that it doesn't name keep their places among the others:
  /// each goes before the first named one that it stood `before`, and after those that are new.
  private func ordered(
    _ items: [JSONValue], _ order: JSONValue, key: String?, first: [JSONValue], before: [JSONValue]
  ) throws(PatchError) -> [JSONValue] {
    guard let order = order.array else { throw .malformed("the value of $setElementOrder must be a list") }
    func name(_ item: JSONValue) -> ExactText { ExactText((key.flatMap { item[$0] } ?? item).text) }
    var rank: [ExactText: Int] = [:]
    for (index, item) in order.enumerated() where rank[name(item)] == nil { rank[name(item)] = index }
    for item in first where item[Self.directive] == nil && rank[name(item)] == nil {
      throw .malformed("The order in patch list doesn't match $setElementOrder list")
    }
    let names = items.map(name)
    let ranks = names.map { rank[$0] }
    let named = items.indices.filter { ranks[$0] != nil }.sorted {
      (ranks[$0] ?? 0, $0) < (ranks[$1] ?? 0, $1)
    }
    // Elements that share a key all have the place of the first.
    var places: [ExactText: Int] = [:]
    let known = Set(before.map(name))
    for (index, name) in names.enumerated().reversed() where known.contains(name) { places[name] = index }
    let stood = names.indices.map { places[names[$0]] ?? $0 }
    var others = items.indices.filter { ranks[$0] == nil }.sorted { (stood[$0], $0) < (stood[$1], $1) }[...]
    var result: [Int] = []
    for index in named {
      let place = places[names[index]] ?? 0
      while let other = others.first, stood[other] < place { result.append(others.removeFirst()) }
      result.append(index)
    }
    return (result + others).map { items[$0] }
  }

  /// Directives are no part of what is stored.
  private static func plain(_ value: JSONValue) -> JSONValue {
    switch value {
    case .object(let object): .object(plain(object))
    case .array(let items): .array(items.map(plain))
    default: value
    }
  }

  private static func plain(_ object: JSONObject) -> JSONObject {
    var result = JSONObject(minimumCapacity: object.count)
    for (name, value) in object where !isDirective(name) && !value.isNull { result[name] = plain(value) }
    return result
  }

  private static func isDirective(_ name: String) -> Bool {
    name.utf8.first == UInt8(ascii: "$")
      && (name == directive || name == retain || name.hasPrefix(deletion) || name.hasPrefix(order))
  }
}
