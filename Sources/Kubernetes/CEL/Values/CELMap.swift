package import KubeObject

/// A map, a view of a JSON object, or a constructed object. The entries keep the order in which they were written.
package struct CELMap: Sendable {
  package typealias Entry = (key: CELValue, value: CELValue)

  /// The entries of a map that is not a view.
  final class Table: Sendable {
    let typeName: String?
    let entries: [Entry]
    let positions: [ValueKey: Int]
    let depth: Int
    let fallback: CELValue?

    init(_ given: [Entry], typeName: String?, fallback: CELValue? = nil) {
      self.fallback = fallback
      var entries: [Entry] = []
      var positions: [ValueKey: Int] = [:]
      var depth = 0
      for entry in given {
        depth = max(depth, entry.key.depth, entry.value.depth)
        if let key = ValueKey(entry.key) {
          if let position = positions[key] {
            entries[position] = entry
            continue
          }
          positions[key] = entries.count
        }
        entries.append(entry)
      }
      (self.typeName, self.entries, self.positions, self.depth) = (typeName, entries, positions, depth + 1)
    }
  }

  enum Storage: Sendable {
    case table(Table)
    case json(JSONObject, DeclaredType?)
  }

  let storage: Storage

  /// Of several entries with one key, the last counts. With a `typeName` the result is an object of that type.
  package init(_ entries: [Entry], typeName: String? = nil) {
    storage = .table(Table(entries, typeName: typeName))
  }

  /// A map in which indexing with any other key finds `fallback`. The operator `in` does not find such a key.
  package init(_ entries: [Entry], fallback: CELValue) {
    storage = .table(Table(entries, typeName: nil, fallback: fallback))
  }

  package init(json object: JSONObject, as type: DeclaredType? = nil) { storage = .json(object, type) }

  var fallback: CELValue? { if case .table(let table) = storage { table.fallback } else { nil } }

  /// The type of a constructed object, such as `Object.spec` or `JSONPatch`. It is nil for maps and views.
  package var typeName: String? { if case .table(let table) = storage { table.typeName } else { nil } }

  package var count: Int {
    switch storage {
    case .table(let table): table.entries.count
    case .json(let object, _): object.count
    }
  }

  var depth: Int { if case .table(let table) = storage { table.depth } else { 0 } }

  /// The value of a key, or nil if there is none. A field of an object of a schema that is null counts as absent.
  package func value(for key: CELValue) throws(EvaluationError) -> CELValue? {
    switch storage {
    case .table(let table):
      return ValueKey(key).flatMap { table.positions[$0] }.map { table.entries[$0].value }
    case .json(let object, let type):
      guard case .string(let name) = key else { return nil }
      guard let fields = type?.object else {
        guard let json = object[name] else { return nil }
        return try CELValue(json, as: type?.element)
      }
      guard let field = fields.field(name), let json = object[field.key], !json.isNull else { return nil }
      return try CELValue(json, as: field.type)
    }
  }

  package var keys: [CELValue] {
    switch storage {
    case .table(let table): return table.entries.map(\.key)
    case .json(let object, let type):
      guard let fields = type?.object else { return object.map { .string($0.key) } }
      return object.compactMap { $0.value.isNull ? nil : fields.field(key: $0.key).map { .string($0.name) } }
    }
  }

  package func entries() throws(EvaluationError) -> [Entry] {
    if case .table(let table) = storage { return table.entries }
    var entries: [Entry] = []
    for key in keys { if let value = try value(for: key) { entries.append((key, value)) } }
    return entries
  }
}
