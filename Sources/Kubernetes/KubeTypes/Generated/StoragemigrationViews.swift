// Made by scripts/generate-kube-types. Don't change by hand.
// swift-format-ignore-file

package import KubeSchema

/// api.storagemigration.v1beta1.StorageVersionMigration
package struct StorageVersionMigration: ResourceView {
  package static var type: TypeID { TypeID(index: 1096) }
  package static let groupVersionKind = GroupVersionKind(group: "storagemigration.k8s.io", version: "v1beta1", kind: "StorageVersionMigration")
  package static let resource = GroupVersionResource(group: "storagemigration.k8s.io", version: "v1beta1", resource: "storageversionmigrations")
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var kind: String { get { storage.value(295, "kind") } set { storage.putUnlessZero("kind", newValue) } }
  package var apiVersion: String { get { storage.value(31, "apiVersion") } set { storage.putUnlessZero("apiVersion", newValue) } }
  package var metadata: ObjectMeta { get { storage.value(347, "metadata") } set { storage.put("metadata", newValue) } }
  package var spec: StorageVersionMigrationSpec { get { storage.value(594, "spec") } set { storage.put("spec", newValue) } }
  package var status: StorageVersionMigrationStatus { get { storage.value(604, "status") } set { storage.put("status", newValue) } }
}

/// api.storagemigration.v1beta1.StorageVersionMigrationSpec
package struct StorageVersionMigrationSpec: View {
  package static var type: TypeID { TypeID(index: 1098) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var resource: GroupResourceSpec { get { storage.value(510, "resource") } set { storage.put("resource", newValue) } }
}

/// api.storagemigration.v1beta1.StorageVersionMigrationStatus
package struct StorageVersionMigrationStatus: View {
  package static var type: TypeID { TypeID(index: 1099) }
  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }
  package var conditions: [Condition] { get { storage.value(97, "conditions") } set { storage.putUnlessZero("conditions", newValue) } }
  package var resourceVersion: String { get { storage.value(521, "resourceVersion") } set { storage.putUnlessZero("resourceVersion", newValue) } }
}
