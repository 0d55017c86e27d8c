internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

extension Pod {
  /// Init, regular and ephemeral containers.
  var containersOfAllKinds: [Container] {
    let spec = spec
    return spec.initContainers + spec.containers
      + spec.ephemeralContainers.map { Container(storage: $0.storage) }
  }

  var usedVolumes: [Volume] {
    let used = Set(containersOfAllKinds.flatMap(\.volumeNames))
    return spec.volumes.filter { used.contains($0.name) }
  }

  var isFromManifest: Bool { (annotations["kubernetes.io/config.source"] ?? "api") != "api" }

  var fsGroup: UInt32? { spec.securityContext?.fsGroup.flatMap { UInt32(exactly: $0) } }

  var groupOwnership: GroupOwnership? {
    let trustsRoot = spec.securityContext?.fsGroupChangePolicy == "OnRootMismatch"
    return fsGroup.map { GroupOwnership(group: $0, trustsRoot: trustsRoot) }
  }

  /// The user that all containers run as, if the spec names one. Ephemeral containers don't count, because adding
  /// one must not take a token away from the others.
  var commonUser: UInt32? {
    let shared = spec.securityContext?.runAsUser
    let users = Set((spec.initContainers + spec.containers).map { $0.securityContext?.runAsUser ?? shared })
    guard users.count == 1, let user = users.first ?? nil else { return nil }
    return UInt32(exactly: user)
  }

  /// Nil if a container has no limit, and the pod has none of its own.
  var memoryLimit: Quantity? {
    let isLimited =
      spec.resources?.limits["memory"] != nil
      || (spec.initContainers + spec.containers).allSatisfy { $0.resources.limits["memory"] != nil }
    return isLimited ? limits()["memory"] : nil
  }
}

extension Container {
  var volumeNames: [String] {
    volumeMounts.map(\.name) + volumeDevices.map(\.name)
      + env.compactMap { $0.valueFrom?.fileKeyRef?.volumeName }
  }
}
