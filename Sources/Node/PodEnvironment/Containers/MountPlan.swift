internal import KubeObject
internal import KubeTypes

/// One of a container's volume mounts, before its subPath is resolved.
struct MountPlan: Equatable, Sendable {
  let volumeName: String
  let volume: ReadyVolume
  /// Nil for the whole volume, and for an image, in which the runtime resolves it.
  let subPath: RelativePath?
  /// Its host path is that of the whole volume.
  let mount: ContainerMount

  static func all(of container: Container, volumes: [String: ReadyVolume], variables: ContainerVariables)
    throws(PodEnvironmentError) -> [MountPlan]
  {
    try container.volumeMounts.map { spec throws(PodEnvironmentError) in
      guard let volume = volumes[spec.name] else {
        throw PodEnvironmentError(
          "cannot find volume \(goQuoted(spec.name)) to mount into container \(goQuoted(container.name))")
      }
      let text = spec.subPathExpr.isEmpty ? spec.subPath : try variables.expand(subPath: spec.subPathExpr)
      do throws(PodEnvironmentError) {
        return MountPlan(spec, volume, subPath: try RelativePath(text))
      } catch {
        throw error.prefixed("invalid subPath for volumeMount \(goQuoted(spec.name))")
      }
    }
  }

  private init(_ spec: VolumeMount, _ volume: ReadyVolume, subPath: RelativePath) {
    var mount = ContainerMount(
      hostPath: volume.path,
      containerPath: spec.mountPath.isAbsolutePath ? spec.mountPath : "/" + spec.mountPath,
      isReadOnly: spec.readOnly || volume.isReadOnly)
    switch spec.mountPropagation {
    case "HostToContainer": mount.propagation = .hostToContainer
    case "Bidirectional": mount.propagation = .bidirectional
    default: break
    }
    switch spec.recursiveReadOnly {
    case "Enabled": mount.recursiveReadOnly = .enabled
    case "IfPossible": mount.recursiveReadOnly = .ifPossible
    default: break
    }
    if volume.isImage {
      mount.image = .init(volume: spec.name, subPath: subPath.components.joined(separator: "/"))
    }
    volumeName = spec.name
    self.volume = volume
    self.subPath = subPath.components.isEmpty || volume.isImage ? nil : subPath
    self.mount = mount
  }
}
