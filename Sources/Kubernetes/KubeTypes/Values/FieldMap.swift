package import KubeObject

/// A map of the API, such as labels or a resource list. It is read in place, and iterated in the order of its keys.
package struct FieldMap<Value: FieldValue>: ZeroableFieldValue {
  private var storage: ViewStorage

  package init() { storage = ViewStorage(.object(JSONObject())) }

  /// A later entry replaces an earlier one with the same key.
  package init(_ entries: some Sequence<(key: String, value: Value)>) {
    self.init()
    for (key, value) in entries.sorted(by: { ExactText($0.key) < ExactText($1.key) }) { self[key] = value }
  }

  package init?(field: ViewStorage) {
    guard field.isObject else { return nil }
    storage = field
  }

  package static var zeroField: Self { Self() }
  package var fieldJSON: JSONValue { storage.json }

  package subscript(_ key: String) -> Value? {
    get {
      guard let field = storage.field(named: key) else { return nil }
      return Value(field: field)
    }
    set { storage.set(key, newValue?.fieldJSON) }
  }

  package var isEmpty: Bool { !storage.hasFields }
  package var count: Int { unsortedEntries.count }
  package var keys: [String] { map(\.key) }

  package var dictionary: [String: Value] {
    Dictionary(unsortedEntries.map { ($0.key, $0.value) }) { _, last in last }
  }

  /// Sets each entry of the other map.
  package mutating func merge(_ other: Self) {
    for (key, value) in other { self[key] = value }
  }

  package static func == (one: Self, other: Self) -> Bool {
    one.storage.isIdentical(to: other.storage)
      || one.elementsEqual(other) { exactly($0.key, $1.key) && $0.value == $1.value }
  }

  private var unsortedEntries: [(key: String, value: Value)] {
    var entries: [(key: String, value: Value)] = []
    storage.forEachField { key, field in
      if let value = Value(field: field) { entries.append((key, value)) }
    }
    return entries
  }
}

extension FieldMap: Sequence, ExpressibleByDictionaryLiteral, CustomStringConvertible {
  package func makeIterator() -> IndexingIterator<[(key: String, value: Value)]> {
    unsortedEntries.sorted { ExactText($0.key) < ExactText($1.key) }.makeIterator()
  }

  package init(dictionaryLiteral entries: (String, Value)...) {
    self.init(entries.map { (key: $0.0, value: $0.1) })
  }

  package var description: String { fieldJSON.text }
}
