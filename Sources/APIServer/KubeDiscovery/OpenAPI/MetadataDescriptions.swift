/// The descriptions of the metadata fields, which `kubectl explain` shows for every kind. Conformance tests match
/// on the first words of some, so they begin as in Kubernetes.
enum MetadataDescriptions {
  /// The descriptions of a type's fields by their names. Only the two metadata types have any.
  static func fields(of type: String) -> [String: String] {
    switch type {
    case OpenAPISchemas.meta + "ObjectMeta": object
    case OpenAPISchemas.meta + "ListMeta": list
    default: [:]
    }
  }

  private static let selfLink = "Deprecated: selfLink is no longer set."

  private static let object = [
    "annotations": "Annotations hold data that tools attach to the object. They cannot be selected by.",
    "creationTimestamp":
      "CreationTimestamp is a timestamp representing the server time at which the object was created. Read-only.",
    "deletionGracePeriodSeconds":
      "Number of seconds that the object has to terminate. It is set with deletionTimestamp. Read-only.",
    "deletionTimestamp":
      "DeletionTimestamp is the time after which the object is removed, once it has no finalizers. Read-only.",
    "finalizers": "Must be empty before the object is removed. Each entry names a component that cleans up.",
    "generateName": "GenerateName is a prefix from which the server makes a unique name if name is not set.",
    "generation": "A sequence number that increases with each change of the desired state. Read-only.",
    "labels": "Map of keys and values by which selectors choose objects.",
    "managedFields": "ManagedFields records which field manager owns which fields, for server-side apply.",
    "name": "Name must be unique among the objects of a resource in a namespace. It cannot be changed.",
    "namespace": "Namespace defines where the name must be unique. It is empty for cluster-scoped objects.",
    "ownerReferences":
      "List of objects that own this one. It is garbage collected when all of them are deleted.",
    "resourceVersion":
      "An opaque value that changes with each write, for optimistic concurrency and watches. Read-only.",
    "selfLink": selfLink,
    "uid": "UID is the unique identifier that the server gives the object at its creation. Read-only.",
  ]

  private static let list = [
    "continue": "continue is the token for the next page. It expires when the store is compacted.",
    "remainingItemCount": "remainingItemCount is the number of items after this page, where that is known.",
    "resourceVersion":
      "String that identifies the state that was listed, from which a watch can begin. Read-only.",
    "selfLink": selfLink,
  ]
}
