/// A type of the tables, by its place there.
package struct TypeID: Hashable, Sendable {
  package let index: Int

  package init(index: Int) { self.index = index }
}

/// What a field holds.
package enum ValueType: Hashable, Sendable {
  case string, boolean, int32, int64, double
  /// Base64 in JSON.
  case bytes
  case quantity, intOrString, time, microTime, duration
  /// Any object, of which protobuf has the JSON text.
  case rawExtension
  /// Any JSON value; protobuf has its text.
  case any
  case fieldsV1
  case object(TypeID)
  indirect case array(ValueType)
  /// By strings.
  indirect case map(ValueType)
  /// A list that protobuf wraps into a message of its own.
  indirect case wrappedArray(ValueType)
  /// JSON schemas in the forms that definitions of custom resources have them in: one or a list, one or a
  /// flag, one or a list of texts.
  case schemaOrArray, schemaOrBool, schemaOrStrings
}

/// What a list's elements are to one another when two writers change it (KEP-555).
package enum ListSemantics: Hashable, Sendable {
  case atomic
  case set
  case map(keys: [String])
}

/// A class, as `TypeInfo` is: they are looked at for each field that is read or written, and a copy would count
/// references to all that is in it.
package final class FieldInfo: Sendable {
  package let name: String
  package let type: ValueType
  package let isRequired: Bool
  /// A pointer in Go: its zero is not the same as nothing.
  package let isPointer: Bool
  /// Whether JSON has it even when it is zero.
  package let isAlwaysWritten: Bool
  /// As JSON.
  package let defaultValue: String?
  package let list: ListSemantics?
  /// A map or an object that is replaced as a whole; of a list, each element is.
  package let isAtomicMap: Bool
  /// Of strategic merge patches.
  package let patchMerges: Bool
  package let patchRetainsKeys: Bool
  /// An object that others are merged into, were it not said here.
  package let patchReplaces: Bool
  package let patchMergeKey: String?
  /// In protobuf; 0 for what is not in it.
  package let number: Int

  init(
    name: String, type: ValueType, isRequired: Bool, isPointer: Bool, isAlwaysWritten: Bool,
    defaultValue: String?, list: ListSemantics?, isAtomicMap: Bool, patchMerges: Bool, patchRetainsKeys: Bool,
    patchReplaces: Bool, patchMergeKey: String?, number: Int
  ) {
    self.name = name
    self.type = type
    self.isRequired = isRequired
    self.isPointer = isPointer
    self.isAlwaysWritten = isAlwaysWritten
    self.defaultValue = defaultValue
    self.list = list
    self.isAtomicMap = isAtomicMap
    self.patchMerges = patchMerges
    self.patchRetainsKeys = patchRetainsKeys
    self.patchReplaces = patchReplaces
    self.patchMergeKey = patchMergeKey
    self.number = number
  }
}

/// A field as protobuf has it.
package struct WireField: Sendable {
  package enum Content: Sendable {
    /// The place of the field among the type's.
    case field(Int)
    /// A message whose fields stand among the outer ones in JSON, from that place on.
    case inlined(TypeID, at: Int)
  }

  package let number: Int
  package let content: Content
}

package final class TypeInfo: Sendable {
  /// `io.k8s.api.core.v1.Pod`
  package let name: String
  package let kinds: [GroupVersionKind]
  /// As JSON has them, those of inlined messages included, in the order in which Go writes them.
  package let fields: [FieldInfo]
  /// By number, the lowest first: the order of protobuf's bytes.
  package let wire: [WireField]
  /// Those of the type itself, in Go's order: a field, or a message whose fields stand here in JSON.
  package let layout: [WireField]
  /// For each of `wire`, its place in `layout`.
  package let ranks: [Int]
  /// For each of `fields`, whether JSON always has it: most are absent, and are passed over unseen.
  package let alwaysWritten: [Bool]
  /// For each place in `layout`, and for its end, the first from there on of a field that JSON always has.
  package let nextAlwaysWritten: [Int16]
  private let byName: NameIndex
  /// The place in `wire` of each number; -1 for one that isn't there. Numbers are low.
  private let places: [Int16]

  init(
    name: String, kinds: [GroupVersionKind], fields: [FieldInfo], wire: [WireField], layout: [WireField],
    ranks: [Int]
  ) {
    self.name = name
    self.kinds = kinds
    self.fields = fields
    self.wire = wire
    self.layout = layout
    self.ranks = ranks
    alwaysWritten = fields.map(\.isAlwaysWritten)
    var next = [Int16](repeating: Int16(layout.count), count: layout.count + 1)
    for rank in layout.indices.reversed() {
      next[rank] = next[rank + 1]
      if case .field(let index) = layout[rank].content, fields[index].isAlwaysWritten {
        next[rank] = Int16(rank)
      }
    }
    nextAlwaysWritten = next
    byName = NameIndex(fields.map(\.name))
    var places = [Int16](repeating: -1, count: (wire.last?.number ?? -1) + 1)
    for (place, field) in wire.enumerated() { places[field.number] = Int16(place) }
    self.places = places
  }

  package func field(_ name: String) -> FieldInfo? { byName[name].map { fields[$0] } }

  /// The place in `fields` of a name.
  package func fieldIndex(_ name: String) -> Int? { byName[name] }

  /// The place in `wire` of a number.
  package func wireIndex(_ number: Int) -> Int? {
    guard number >= 0, number < places.count else { return nil }
    let place = Int(places[number])
    return place < 0 ? nil : place
  }
}
