internal import KubeObject

/// Takes out of objects what their schemas don't know, and nulls where none may be and no default stands in
/// for them.
struct SchemaPruning {
  /// The paths of what was unknown, in order; of the first hundred.
  static func prune(
    _ object: inout JSONValue, by node: SchemaNode, isWhole: Bool = true, keepsNulls: Bool = false
  ) -> [String] {
    if isClean(object, node, isWhole: isWhole, keeps: false) { return [] }
    var walk = SchemaPruning(keepsNulls: keepsNulls)
    walk.prune(&object, node, isWhole: isWhole, keeps: false)
    return walk.unknown.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
  }

  /// What objects are pruned by where no schema says what a list holds.
  private static let nothing: SchemaNode = {
    var patterns = RegexCache()
    return SchemaNode([:], &patterns)
  }()

  private let keepsNulls: Bool
  private var path = PartPath()
  private var unknown: [String] = []

  private init(keepsNulls: Bool) { self.keepsNulls = keepsNulls }

  /// Most objects have nothing to take out, and are left as they are.
  /// - isWhole: whether it has an object's own fields, which aren't the schema's.
  /// - keeps: whether the list that holds it keeps what is unknown; such a list does so for its elements too.
  private static func isClean(_ value: JSONValue, _ node: SchemaNode, isWhole: Bool, keeps: Bool) -> Bool {
    let keeps = keeps || node.keepsUnknown
    switch value {
    case .object(let fields):
      for (name, field) in fields {
        if isWhole, SchemaNode.embeddedFields.contains(name) { continue }
        guard let inner = node.field(name) else {
          if keeps { continue }
          return false
        }
        if field.isNull {
          if isDropped(inner) { return false }
        } else if !isClean(field, inner, isWhole: inner.isEmbedded, keeps: false) {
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
    case .object(var fields):
      value = .null
      for name in fields.keys {
        if isWhole, SchemaNode.embeddedFields.contains(name) { continue }
        path.enter(field: name)
        defer { path.leave() }
        guard let inner = node.field(name) else {
          if !keeps {
            if unknown.count < 100 { unknown.append(path.text) }
            fields[name] = nil
          }
          continue
        }
        guard var field = fields[name] else { continue }
        if field.isNull {
          if !keepsNulls, Self.isDropped(inner) { fields[name] = nil }
          continue
        }
        fields[name] = .null
        prune(&field, inner, isWhole: inner.isEmbedded, keeps: false)
        fields[name] = field
      }
      value = .object(fields)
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
