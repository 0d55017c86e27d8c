internal import KubeObject

/// Takes out of objects what their schemas don't know, and nulls where none may be and no default stands in
/// for them.
struct SchemaPruning {
  /// The paths of what was unknown, in order; of the first hundred.
  static func prune(_ object: inout JSONValue, by node: SchemaNode, isWhole: Bool = true) -> [String] {
    if isClean(object, node, isWhole: isWhole, keeps: false) { return [] }
    var walk = SchemaPruning()
    walk.prune(&object, node, isWhole: isWhole, keeps: false)
    return walk.unknown.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
  }

  /// What objects are pruned by where no schema says what a list holds.
  private static let nothing: SchemaNode = {
    var patterns = PatternCache()
    return SchemaNode([:], &patterns)
  }()

  private var path = PartPath()
  private var unknown: [String] = []

  /// Most objects have nothing to take out, and are left as they are.
  /// - isWhole: whether it has an object's own members, which aren't the schema's.
  /// - keeps: whether the list that holds it keeps what is unknown; such a list does so for its elements too.
  private static func isClean(_ value: JSONValue, _ node: SchemaNode, isWhole: Bool, keeps: Bool) -> Bool {
    let keeps = keeps || node.keepsUnknown
    switch value {
    case .object(let members):
      for (name, member) in members {
        if isWhole, SchemaNode.embeddedMembers.contains(name) { continue }
        guard let inner = node.member(name) else {
          if keeps { continue }
          return false
        }
        if member.isNull {
          if isDropped(inner) { return false }
        } else if !isClean(member, inner, isWhole: inner.isEmbedded, keeps: false) {
          return false
        }
      }
      return true
    case .array(let items):
      guard let inner = node.items ?? (keeps ? nil : nothing) else { return true }
      return items.allSatisfy { isClean($0, inner, isWhole: inner.isEmbedded, keeps: keeps) }
    default: return true
    }
  }

  private static func isDropped(_ null: SchemaNode) -> Bool { !null.isNullable && null.defaultValue == nil }

  private mutating func prune(_ value: inout JSONValue, _ node: SchemaNode, isWhole: Bool, keeps: Bool) {
    let keeps = keeps || node.keepsUnknown
    switch value {
    case .object(var members):
      value = .null
      for name in members.keys {
        if isWhole, SchemaNode.embeddedMembers.contains(name) { continue }
        path.enter(member: name)
        defer { path.leave() }
        guard let inner = node.member(name) else {
          if !keeps {
            if unknown.count < 100 { unknown.append(path.text) }
            members[name] = nil
          }
          continue
        }
        guard var member = members[name] else { continue }
        if member.isNull {
          if Self.isDropped(inner) { members[name] = nil }
          continue
        }
        members[name] = .null
        prune(&member, inner, isWhole: inner.isEmbedded, keeps: false)
        members[name] = member
      }
      value = .object(members)
    case .array(var items):
      guard let inner = node.items ?? (keeps ? nil : Self.nothing) else { return }
      value = .null
      for index in items.indices {
        path.enter(index: index)
        prune(&items[index], inner, isWhole: inner.isEmbedded, keeps: keeps)
        path.leave()
      }
      value = .array(items)
    default: return
    }
  }
}
