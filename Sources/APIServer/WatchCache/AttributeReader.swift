package import KubeStorage

/// What the objects of one cache have in common: how to read what they are selected by, and the memory for
/// it.
package final class AttributeReader: Sendable {
  /// The field whose value each object has at hand, for example "spec.nodeName".
  package let indexedPath: String?
  let memory: DerivedMemory
  private let attributes: @Sendable (StoredObject) -> ObjectAttributes?

  package init(
    indexedPath: String? = nil, memory: DerivedMemory,
    attributes: @escaping @Sendable (StoredObject) -> ObjectAttributes?
  ) {
    self.indexedPath = indexedPath
    self.memory = memory
    self.attributes = attributes
  }

  func read(_ object: StoredObject) -> ObjectAttributes? { attributes(object) }
}
