/// A file or directory that counts towards a pod's ephemeral storage.
package struct StoragePath: Hashable, Sendable {
  package enum Kind: Hashable, Sendable {
    case emptyDir(name: String)
    /// Another of the kubelet's files for the pod.
    case kubelet
    /// One that the runtime keeps outside the writable layers.
    case runtime
    /// Files that the pod holds open after their deletion, on the kubelet's disk or on that of the images.
    case deletedOnNodeDisk, deletedOnImageDisk
  }

  package var kind: Kind
  package var path: String

  package init(_ kind: Kind, _ path: String) {
    self.kind = kind
    self.path = path
  }
}
