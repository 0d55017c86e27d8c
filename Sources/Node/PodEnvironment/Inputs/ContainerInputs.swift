/// What the runtime needs, beyond the pod's spec, to create a container.
package struct ContainerInputs: Sendable, Equatable {
  package var environment: [EnvironmentVariable] = []
  /// The container's command and arguments, with `$(NAME)` expanded.
  package var command: [String] = []
  package var args: [String] = []
  /// Includes /etc/hosts and the termination log.
  package var mounts: [ContainerMount] = []
  package var devices: [ContainerDevice] = []

  package init() {}
}

package struct EnvironmentVariable: Sendable, Equatable {
  package var name: String
  package var value: String

  package init(name: String, value: String) {
    self.name = name
    self.value = value
  }
}

/// A device file of the node that appears in the container, such as a raw block volume.
package struct ContainerDevice: Sendable, Equatable {
  package var hostPath: String
  package var containerPath: String
  /// Any of `r`, `w` and `m`, as in the devices cgroup.
  package var permissions: String

  package init(hostPath: String, containerPath: String, permissions: String) {
    self.hostPath = hostPath
    self.containerPath = containerPath
    self.permissions = permissions
  }
}

package struct ContainerMount: Sendable, Equatable {
  package enum Propagation: Sendable {
    case none, hostToContainer, bidirectional
  }

  /// Whether mounts below a read-only mount are read-only too (KEP-3857). Only the runtime knows if it can do that.
  package enum RecursiveReadOnly: Sendable {
    case disabled, ifPossible, enabled
  }

  /// A part of an image volume (KEP-4639), which the runtime mounts itself.
  package struct Image: Sendable, Equatable {
    /// The name of the pod's volume.
    package var volume: String
    package var subPath: String

    package init(volume: String, subPath: String) {
      self.volume = volume
      self.subPath = subPath
    }
  }

  /// Empty if the source is an `image`.
  package var hostPath: String
  package var image: Image?
  package var containerPath: String
  package var isReadOnly = false
  package var recursiveReadOnly = RecursiveReadOnly.disabled
  package var propagation = Propagation.none
  /// The runtime must not give the files the pod's SELinux label, although they are in the pod's directory.
  package var keepsLabels = false

  package init(hostPath: String, containerPath: String, isReadOnly: Bool = false) {
    self.hostPath = hostPath
    self.containerPath = containerPath
    self.isReadOnly = isReadOnly
  }
}
