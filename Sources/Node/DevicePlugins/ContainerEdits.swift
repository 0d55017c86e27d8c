internal import DeviceAllocation
package import PodEnvironment

/// What device plugins and DRA drivers add to a container. Where two want the same name or path, the first resource in the order
/// of their names has its way.
package struct ContainerEdits: Equatable, Sendable {
  package struct Mount: Equatable, Sendable {
    package var hostPath: String
    package var containerPath: String
    package var isReadOnly: Bool
  }

  package var environment: [String: String] = [:]
  package var mounts: [Mount] = []
  package var devices: [ContainerDevice] = []
  package var annotations: [String: String] = [:]
  /// Fully qualified names, which the runtime looks up (KEP-4009).
  package var cdiDevices: [String] = []
  /// A plugin has named its devices only by CDI. Others also give device files, for runtimes that lack it.
  package var needsCDI = false

  package init() {}

  /// Throws if the container would start without its devices.
  package func check(runtimeIgnoresCDI: Bool) throws {
    guard needsCDI, runtimeIgnoresCDI else { return }
    throw DeviceFailure(
      "the runtime ignores the container's CDI devices; use containerd 2, or 1.7 with enable_cdi")
  }

  init(_ responses: [PluginContainerResponse], claims: [ClaimRecord] = []) {
    var (mountPaths, devicePaths, cdiNames) = (Set<String>(), Set<String>(), Set<String>())
    for response in responses {
      environment.merge(response.envs) { first, _ in first }
      annotations.merge(response.annotations) { first, _ in first }
      mounts += response.mounts.filter { mountPaths.insert($0.containerPath).inserted }.map {
        Mount(hostPath: $0.hostPath, containerPath: $0.containerPath, isReadOnly: $0.readOnly)
      }
      devices += response.devices.filter { devicePaths.insert($0.containerPath).inserted }.map {
        ContainerDevice(hostPath: $0.hostPath, containerPath: $0.containerPath, permissions: $0.permissions)
      }
      cdiDevices += response.cdiDevices.map(\.name).filter { cdiNames.insert($0).inserted }
      if !response.cdiDevices.isEmpty, response.devices.isEmpty { needsCDI = true }
    }
    for claim in claims {
      let names = claim.devices.sorted { $0.key < $1.key }.flatMap(\.value).flatMap(\.cdiNames)
      cdiDevices += names.filter { cdiNames.insert($0).inserted }
      if !names.isEmpty { needsCDI = true }
    }
  }
}
