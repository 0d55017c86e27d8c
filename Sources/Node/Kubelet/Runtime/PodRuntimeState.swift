package import KubeObject

/// What the container runtime has of one pod.
package struct PodRuntimeState: Equatable, Sendable {
  /// The newest sandbox.
  package var sandbox: Sandbox?
  /// The instances of all containers, those of one name in the order of their attempts.
  package var containers: [ContainerInstance] = []

  package init() {}
}

package struct Sandbox: Equatable, Sendable {
  package var id: String
  package var attempt: Int
  package var isReady: Bool
  /// Empty on the host's network.
  package var addresses: [IPAddress]

  package init(id: String, attempt: Int, isReady: Bool, addresses: [IPAddress]) {
    self.id = id
    self.attempt = attempt
    self.isReady = isReady
    self.addresses = addresses
  }
}

/// One run of a container. A restart creates another instance, with the next attempt.
package struct ContainerInstance: Equatable, Sendable {
  package struct Exit: Equatable, Sendable {
    package var code: Int
    package var reason: String
    /// The runtime's own message, followed by the container's termination message.
    package var message: String
    package var finishedAt: Timestamp

    package init(code: Int, reason: String? = nil, message: String = "", finishedAt: Timestamp) {
      self.code = code
      self.reason = reason ?? (code == 0 ? "Completed" : "Error")
      self.message = message
      self.finishedAt = finishedAt
    }
  }

  /// Whom the first process runs as.
  package struct User: Equatable, Sendable {
    package var uid: Int
    package var gid: Int
    package var supplementalGroups: [Int]

    package init(uid: Int, gid: Int, supplementalGroups: [Int]) {
      self.uid = uid
      self.gid = gid
      self.supplementalGroups = supplementalGroups
    }
  }

  /// With the runtime's name, as in `containerd://4f2a`.
  package var id: String
  package var name: String
  package var sandboxID: String
  package var attempt: Int
  /// As the pod named it when the instance was created.
  package var image: String
  package var imageID: String
  package var startedAt: Timestamp?
  package var exit: Exit?
  /// Nil if the runtime does not tell.
  package var user: User?
  /// A runtime that simulates containers can declare one unready, whatever its probes say.
  package var isServing = true

  package init(id: String, name: String, sandboxID: String, attempt: Int, image: String, imageID: String) {
    self.id = id
    self.name = name
    self.sandboxID = sandboxID
    self.attempt = attempt
    self.image = image
    self.imageID = imageID
  }

  package var isRunning: Bool { startedAt != nil && exit == nil }
}
