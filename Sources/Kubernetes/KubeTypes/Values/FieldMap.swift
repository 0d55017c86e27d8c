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
  package var count: Int { reduce(0) { count, _ in count + 1 } }
  package var keys: [String] { map { $0.key } }

  package var dictionary: [String: Value] {
    Dictionary(lazy.map { ($0.key, $0.value) }) { _, last in last }
  }

  /// Sets each entry of the other map.
  package mutating func merge(_ other: Self) {
    for (key, value) in other { self[key] = value }
  }

  package static func == (one: Self, other: Self) -> Bool {
    one.storage.isIdentical(to: other.storage)
      || one.elementsEqual(other) { exactly($0.key, $1.key) && $0.value == $1.value }
  }
}

extension FieldMap: Sequence, ExpressibleByDictionaryLiteral, CustomStringConvertible {
  package struct Iterator: IteratorProtocol {
    fileprivate var fields: IndexingIterator<[(name: String, field: ViewStorage)]>

    package mutating func next() -> (key: String, value: Value)? {
      while let (name, field) = fields.next() {
        if let value = Value(field: field) { return (name, value) }
      }
      return nil
    }
  }

  package func makeIterator() -> Iterator { Iterator(fields: storage.sortedFields.makeIterator()) }

  package init(dictionaryLiteral entries: (String, Value)...) {
    self.init(entries.map { (key: $0.0, value: $0.1) })
  }

  package var description: String { fieldJSON.text }
}
