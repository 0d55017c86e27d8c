package import KubeObject

/// A map of the API, such as labels or a resource list. It is read in place, and iterated in the order of its keys.
///
/// Other modules call the generic code, which looks up metadata for each tuple and array. `@_specialize` makes it
/// branch to a copy for the two usual types of values.
package struct FieldMap<Value: FieldValue>: ZeroableFieldValue {
  private var storage: ViewStorage

  package init() { storage = ViewStorage(.object(JSONObject())) }

  /// A later entry replaces an earlier one with the same key.
  package init(_ entries: some Sequence<(key: String, value: Value)>) {
    self.init()
    set(Array(entries))
  }

  package init(_ entries: [(key: String, value: Value)]) {
    self.init()
    set(entries)
  }

  @_specialize(where Value == String) @_specialize(where Value == Quantity)
  private mutating func set(_ entries: [(key: String, value: Value)]) {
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
  @_specialize(where Value == String) @_specialize(where Value == Quantity)
  package mutating func merge(_ other: Self) {
    for (key, value) in other { self[key] = value }
  }

  @_specialize(where Value == String) @_specialize(where Value == Quantity)
  package static func == (one: Self, other: Self) -> Bool {
    one.storage.isIdentical(to: other.storage)
      || one.elementsEqual(other) { exactly($0.key, $1.key) && $0.value == $1.value }
  }
}

extension FieldMap: Sequence, ExpressibleByDictionaryLiteral, CustomStringConvertible {
  package struct Iterator: IteratorProtocol {
    fileprivate var fields: IndexingIterator<[(name: String, field: ViewStorage)]>

    @_specialize(where Value == String) @_specialize(where Value == Quantity)
    package mutating func next() -> (key: String, value: Value)? {
      while let (name, field) = fields.next() {
        if let value = Value(field: field) { return (name, value) }
      }
      return nil
    }
  }

  package func makeIterator() -> Iterator { Iterator(fields: storage.sortedFields.makeIterator()) }

  @_specialize(where Value == String) @_specialize(where Value == Quantity)
  package init(dictionaryLiteral entries: (String, Value)...) {
    self.init()
    if !entries.isEmpty { set(entries.map { (key: $0.0, value: $0.1) }) }
  }

  package var description: String { fieldJSON.text }
}
