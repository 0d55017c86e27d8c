package import KubeObject
package import KubeSchema
package import KubeTypes

/// One object was added, updated or deleted. An object that was replaced by another of the same name is reported
/// as a deletion and an add.
package struct CacheChange: Sendable {
  /// An object's controller, as far as it is needed to queue it.
  struct Controller: Equatable, Sendable {
    var group: String
    var kind: String
    var name: String

    init(_ reference: OwnerReference) {
      let apiVersion = reference.apiVersion
      group = apiVersion.utf8.firstIndex(of: UInt8(ascii: "/")).map { String(apiVersion[..<$0]) } ?? ""
      kind = reference.kind
      name = reference.name
    }
  }

  package let resource: GroupVersionResource
  package let key: ObjectKey
  package let oldObject: PackedObject?
  package let newObject: PackedObject?
  /// The old and the new controller. They are read once, as many reconcilers ask for each pod.
  let controllers: [Controller]
  /// Whether the new object has a controller.
  let isControlled: Bool

  package init(resource: GroupVersionResource, key: ObjectKey, old: PackedObject?, new: PackedObject?) {
    self.resource = resource
    self.key = key
    oldObject = old
    newObject = new
    let (former, current) = (
      old.flatMap { Unstructured($0).controller }, new.flatMap { Unstructured($0).controller }
    )
    isControlled = current != nil
    if let former, let current, former.isIdentical(to: current) {
      controllers = [Controller(current)]
    } else {
      let (before, after) = (former.map(Controller.init), current.map(Controller.init))
      controllers = (before == after ? [after] : [before, after]).compactMap { $0 }
    }
  }

  /// For tests of `Reconciler.observe`.
  package init<Object: ResourceView>(old: Object?, new: Object?) {
    self.init(
      resource: Object.resource, key: (new ?? old)?.key ?? ObjectKey(name: ""),
      old: old.map { PackedObject($0.json) }, new: new.map { PackedObject($0.json) })
  }

  /// Nil for an add. For a deletion it is the object's last state.
  package var old: Unstructured? { oldObject.map { Unstructured($0) } }
  /// Nil for a deletion.
  package var new: Unstructured? { newObject.map { Unstructured($0) } }

  /// Nil also if the change is of another resource.
  package func old<Object: ResourceView>(_ type: Object.Type) -> Object? {
    resource == Object.resource ? oldObject.map { Object($0) } : nil
  }

  package func new<Object: ResourceView>(_ type: Object.Type) -> Object? {
    resource == Object.resource ? newObject.map { Object($0) } : nil
  }

  /// Both objects, or nil if the change is of another resource.
  @_specialize(where Object == Pod)
  package func `as`<Object: ResourceView>(_ type: Object.Type) -> (old: Object?, new: Object?)? {
    resource == Object.resource ? (oldObject.map { Object($0) }, newObject.map { Object($0) }) : nil
  }
}
