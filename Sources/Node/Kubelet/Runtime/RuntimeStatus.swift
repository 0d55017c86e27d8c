/// What the container runtime says about itself.
package struct RuntimeStatus: Equatable, Sendable {
  /// A configuration that a RuntimeClass can name. The default one has an empty name.
  package struct Handler: Equatable, Sendable {
    package var name: String
    package var supportsRecursiveReadOnlyMounts: Bool
    package var supportsUserNamespaces: Bool

    package init(
      name: String, supportsRecursiveReadOnlyMounts: Bool = false, supportsUserNamespaces: Bool = false
    ) {
      self.name = name
      self.supportsRecursiveReadOnlyMounts = supportsRecursiveReadOnlyMounts
      self.supportsUserNamespaces = supportsUserNamespaces
    }
  }

  /// As in `containerd`. Empty if the runtime has never answered.
  package var name: String
  package var version: String
  /// Why the runtime is unreachable or not ready. Nil if it is ready.
  package var runtimeProblem: String?
  /// Why the pod network is not ready. Nil if it is.
  package var networkProblem: String?
  package var handlers: [Handler] = []
  package var supportsSupplementalGroupsPolicy = false
  package var supportsAppArmor = true

  package init(name: String, version: String, runtimeProblem: String? = nil, networkProblem: String? = nil) {
    self.name = name
    self.version = version
    self.runtimeProblem = runtimeProblem
    self.networkProblem = networkProblem
  }
}

/// An image on the node.
package struct RuntimeImage: Equatable, Sendable {
  package var id: String
  /// Its digests, then its tags.
  package var names: [String]
  package var sizeBytes: Int

  package init(id: String, names: [String] = [], sizeBytes: Int = 0) {
    self.id = id
    self.names = names
    self.sizeBytes = sizeBytes
  }
}

/// A pod of which the node has something, in the runtime or on disk.
package struct RuntimePod: Equatable, Sendable {
  package var uid: String
  /// Both are empty if only a directory is left.
  package var namespace: String
  package var name: String
  package var state: PodRuntimeState

  package init(uid: String, namespace: String = "", name: String = "", state: PodRuntimeState = .init()) {
    self.uid = uid
    self.namespace = namespace
    self.name = name
    self.state = state
  }
}
