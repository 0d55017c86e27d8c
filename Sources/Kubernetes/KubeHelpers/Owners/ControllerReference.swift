internal import KubeSchema
package import KubeTypes

extension OwnerReference {
  /// The reference that makes `owner` the controller of an object.
  package init<Owner: ResourceView>(controller owner: Owner) {
    self.init()
    apiVersion = Owner.groupVersionKind.apiVersion
    kind = Owner.groupVersionKind.kind
    name = owner.name
    uid = owner.uid
    controller = true
    blockOwnerDeletion = true
  }
}

extension ResourceView {
  package func controls(_ child: some ResourceView) -> Bool { child.controller?.uid == uid }
}
