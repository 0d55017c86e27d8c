extension Descriptions {
  /// What all groups share. A conformance test matches the first four words of `creationTimestamp`.
  static let metadata = """
    meta APIGroup: The served versions of one API group, and which of them clients should prefer.
    meta APIGroupList: Every API group except the core group, as /apis returns them.
    meta APIResourceList: What one group version serves, with the verbs and short names of each resource.
    meta APIVersions: The versions of the core group, as /api returns them.
    meta DeleteOptions: The preconditions and grace period of a deletion, and what becomes of dependents.
    meta Status: The outcome of a request that has no object to show, most often an error.
      status: Success or Failure.
    meta WatchEvent: One message of a watch: a change with its object, a bookmark or an error.
    meta ObjectMeta:
      annotations: Data that tools attach to the object. Selectors do not see it.
      creationTimestamp: CreationTimestamp is a timestamp of the object's creation, by the server's clock.
        Read-only.
      deletionGracePeriodSeconds: How long the object was given to terminate. It is set with
        deletionTimestamp. Read-only.
      deletionTimestamp: When the object is due to go, once it has no finalizers. Read-only.
      finalizers: Each entry names a component that has to clean up. A deleted object stays until all are
        removed.
      generateName: A prefix from which the server makes a unique name if name is not set.
      generation: A number that rises whenever the desired state changes. Read-only.
      labels: Keys and values by which selectors choose objects.
      managedFields: Records which field manager owns which fields, for server-side apply.
      name: Tells the object from all others of its resource and namespace. It cannot be changed.
      namespace: Where the object lives. Cluster-scoped objects have none.
      ownerReferences: The objects that own this one. It is garbage collected when all of them are deleted.
      resourceVersion: An opaque mark that changes with each write, for optimistic concurrency and watches.
        Read-only.
      uid: Tells the object from earlier and later ones of the same name. Read-only.
    meta ListMeta:
      continue: The token for the next page. It expires when the store is compacted.
      remainingItemCount: How many items follow this page, where that is known.
      resourceVersion: Identifies the state that was listed, from which a watch can begin. Read-only.
    meta ObjectMeta ListMeta:
      selfLink: Deprecated, and never set.
    meta OwnerReference:
      apiVersion: The owner's group and version.
      blockOwnerDeletion: Makes a foreground deletion of the owner wait for this object.
      controller: Marks the one owner that manages this object.
      kind: The owner's kind.
      name: The owner's name. It is cluster-scoped, or shares this object's namespace.
      uid: The owner's UID, so that a successor of the same name does not count.
    meta LabelSelector:
      matchExpressions: Tests on labels, all of which must hold in addition to matchLabels.
      matchLabels: Labels that an object must all have, with exactly these values.
    meta LabelSelectorRequirement:
      key: The label to test.
      operator: In and NotIn compare the label with values. Exists and DoesNotExist look only at its presence.
      values: What In and NotIn compare with. The other operators take none.
    core LocalObjectReference TypedLocalObjectReference:
      name: The object's name, within this namespace.
    core TypedLocalObjectReference TypedObjectReference:
      apiGroup: The object's API group. Leave it out for the core group.
      kind: The object's kind.
    core TypedObjectReference:
      name: The object's name.
      namespace: The object's namespace, if it is another one and the provisioner supports that.
    """
}
