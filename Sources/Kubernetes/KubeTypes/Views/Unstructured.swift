internal import KubeObject
package import KubeSchema

/// An object of any kind, of which only the metadata is typed.
package struct Unstructured: ObjectView {
  package static let type = Schema.shared.type(
    named: "io.k8s.apimachinery.pkg.apis.meta.v1.PartialObjectMetadata")!
  private static let metadataNumber = FieldNames.numbers["metadata"]!

  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }

  package var kind: String { storage.field(named: "kind")?.string ?? "" }
  package var apiVersion: String { storage.field(named: "apiVersion")?.string ?? "" }

  package var metadata: ObjectMeta {
    get { storage.value(Self.metadataNumber, "metadata") }
    set { storage.put("metadata", newValue) }
  }
}
