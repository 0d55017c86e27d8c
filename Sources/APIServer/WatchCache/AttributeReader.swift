package import KubeStorage

/// Reads the labels and selectable fields of one cache's objects. All its objects share it.
package final class AttributeReader: Sendable {
  /// The field whose value each object has at hand, for example "spec.nodeName".
  package let indexedPath: String?
  let memory: DerivedMemory
  private let attributes: @Sendable (StoredObject) -> ObjectAttributes?
  private let indexedAttributes: @Sendable (StoredObject) -> ObjectAttributes?

  /// `indexedAttributes` is a cheaper `attributes` that may leave out all but the indexed field.
  package init(
    indexedPath: String? = nil, memory: DerivedMemory,
    attributes: @escaping @Sendable (StoredObject) -> ObjectAttributes?,
    indexedAttributes: (@Sendable (StoredObject) -> ObjectAttributes?)? = nil
  ) {
    self.indexedPath = indexedPath
    self.memory = memory
    self.attributes = attributes
    self.indexedAttributes = indexedAttributes ?? attributes
  }

  func read(_ object: StoredObject) -> ObjectAttributes? { attributes(object) }

  /// Empty without an index, and nil for an object that can't be decoded.
  func indexedValue(of object: StoredObject) -> [UInt8]? {
    guard let indexedPath else { return [] }
    return indexedAttributes(object).map { Array(($0.fields[indexedPath] ?? "").utf8) }
  }
}
