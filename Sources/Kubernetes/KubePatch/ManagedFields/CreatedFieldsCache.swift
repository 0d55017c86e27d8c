package import KubeObject
internal import Sharding

/// The fields that the creators of recent objects came to own. The pods of a ReplicaSet all have the same, and so
/// do most Events.
///
/// Those fields follow from an object's `shape`: a string matters only in an array, where it may be a key, or if it
/// is that of an empty object, "" or "0". One cache serves one schema and one set of reset fields.
package final class CreatedFieldsCache: Sendable {
  private typealias Entry = (shape: [UInt8], fields: JSONValue)

  private static let slotCount: UInt = 16
  private static let maxShapeBytes = 8192

  /// The last entry for each hash of a shape. It is empty until the first is kept.
  private let slots = PerThread<[Entry?]>([])

  package init() {}

  /// Gives a new object its managed fields.
  /// - update: does the same by `ManagedFields.update`, and is called unless the object's shape is known.
  package func record(
    creationOf object: inout JSONValue, by manager: FieldManager, now: Timestamp,
    update: (inout JSONValue) -> Void
  ) {
    guard object.at("metadata", "managedFields") == nil, let shape = object.shape(limit: Self.maxShapeBytes)
    else { return update(&object) }
    var hasher = Hasher()
    shape.withUnsafeBytes { hasher.combine(bytes: $0) }
    let slot = Int(hasher.finalize().magnitude % Self.slotCount)
    if let known = slots.withOwn({ $0.isEmpty ? nil : $0[slot] }), known.shape == shape {
      let entry = ManagedFields.entry(of: manager, time: now.text, fields: known.fields)
      return object.set("metadata", "managedFields", to: .array([entry]))
    }
    update(&object)
    guard let fields = object.at("metadata", "managedFields")?.array?.first?["fieldsV1"] else { return }
    slots.withOwn { slots in
      if slots.isEmpty { slots = Array(repeating: nil, count: Int(Self.slotCount)) }
      slots[slot] = (shape, fields)
    }
  }
}
