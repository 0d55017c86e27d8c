internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeTypes

/// A controller that maintains one object with a fixed name in every namespace.
protocol NamespaceDefaultController: Reconciler where Step == Never {
  associatedtype Object: ResourceView

  static var objectName: String { get }

  /// Gives the object the contents that it must have.
  func complete(_ object: inout Object)
}

extension NamespaceDefaultController {
  func register(_ watches: inout Watches) {
    let name = Self.objectName
    watches.reconcile(Namespace.self)
    watches.narrow(Object.self, fieldSelector: "metadata.name=\(name)")
    watches.watch(Object.self) { old, new, _ in
      guard let key = (new ?? old)?.key, key.name == name else { return [] }
      return [ObjectKey(name: key.namespace)]
    }
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    guard context.cache.get(Namespace.self, key)?.isDeleting == false else { return plan }
    let existing = context.cache.get(Object.self, namespace: key.name, name: Self.objectName)
    var object =
      existing
      ?? Object.with {
        $0.metadata.name = Self.objectName
        $0.metadata.namespace = key.name
      }
    complete(&object)
    guard object != existing else { return plan }
    // The cache will show whoever was quicker, or has deleted the namespace.
    plan.send(
      existing == nil ? .create(object) : .update(object),
      ignoring: { $0.isAlreadyExists || $0.isNamespaceTerminating || $0.isNotFound })
    return plan
  }
}
