internal import KubeObject
package import KubeSchema
package import KubeTypes

/// Taints the devices that it selects, as if their ResourceSlices did (KEP-5055).
///
/// The view is not generated, because the types of `v1beta2` have the same names as those of `v1`.
package struct DeviceTaintRule: ResourceView {
  /// Nil matches any name.
  struct Selector: Equatable, Sendable {
    var driver: String?
    var pool: String?
    var device: String?

    func selects(_ id: PoolID) -> Bool { (driver ?? id.driver) == id.driver && (pool ?? id.name) == id.name }
    func selects(_ id: DeviceID) -> Bool { selects(id.pool) && (device ?? id.name) == id.name }
  }

  package static let type: TypeID = Schema.shared.type(named: "io.k8s.api.resource.v1beta2.DeviceTaintRule")!
  package static let groupVersionKind = GroupVersionKind(
    group: "resource.k8s.io", version: "v1beta2", kind: "DeviceTaintRule")
  package static let resource = GroupVersionResource(
    group: "resource.k8s.io", version: "v1beta2", resource: "devicetaintrules")

  package var storage: ViewStorage
  package init(storage: ViewStorage) { self.storage = storage }

  package var metadata: ObjectMeta {
    get { Unstructured(storage: storage).metadata }
    set { storage = Unstructured(storage: storage).with { $0.metadata = newValue }.storage }
  }

  var selector: Selector? {
    guard let fields = json.optionalValue(at: "spec", "deviceSelector") else { return nil }
    return Selector(
      driver: fields.optionalString(at: "driver"), pool: fields.optionalString(at: "pool"),
      device: fields.optionalString(at: "device"))
  }

  var taint: DeviceTaint { DeviceTaint(json.value(at: "spec", "taint")) }

  var conditions: [Condition] { json.array(at: "status", "conditions").map { Condition($0) } }

  /// Adds the condition, or replaces the one of its type.
  func setting(_ condition: Condition) -> DeviceTaintRule {
    let all = conditions.filter { $0.type != condition.type } + [condition]
    var changed = json
    changed.set("status", "conditions", to: .array(all.map(\.json)))
    return DeviceTaintRule(changed)
  }
}
