package import KubeObject
package import KubeTypes

/// A container of a pod, with its part in the pod's life cycle.
package struct PodContainer: Sendable {
  package enum Role: Sendable {
    case initializer
    /// An init container that keeps running (KEP-753).
    case sidecar
    case regular
    case ephemeral
  }

  /// An image that the container mounts (KEP-4639).
  package struct ImageVolume: Sendable {
    package let name: String
    package let source: ImageVolumeSource
    /// Set in a call of `createContainer`.
    package var imageID = ""
  }

  package let spec: Container
  package let name: String
  package let role: Role
  /// The container's own policy, or else what the pod's means for its role.
  package let restartPolicy: RestartPolicy
  /// Those of the pod as a whole, which hold for a container that lacks its own (KEP-2837).
  package let podLimits: FieldMap<Quantity>
  package var imageVolumes: [ImageVolume]

  /// The init containers in their order, then the regular and the ephemeral ones.
  package static func all(of pod: Pod) -> [PodContainer] {
    let spec = pod.spec
    let policy = spec.restartPolicy.isEmpty ? .always : spec.restartPolicy
    let podLimits = spec.resources?.limits ?? [:]
    var images: [String: ImageVolumeSource] = [:]
    for volume in spec.volumes { images[volume.name] = volume.image }
    func container(_ spec: Container, _ role: Role, _ policy: RestartPolicy) -> PodContainer {
      let mounted = images.isEmpty ? [] : Set(spec.volumeMounts.map(\.name)).sorted()
      return PodContainer(
        spec: spec, name: spec.name, role: role, restartPolicy: spec.restartPolicy ?? policy,
        podLimits: podLimits,
        imageVolumes: mounted.compactMap { name in images[name].map { ImageVolume(name: name, source: $0) } })
    }
    let initializers = spec.initContainers.map {
      container(
        $0, $0.restartPolicy == .always ? .sidecar : .initializer, policy == .never ? .never : .onFailure)
    }
    let regular = spec.containers.map { container($0, .regular, policy) }
    return initializers + regular
      + spec.ephemeralContainers.map { container(Container($0.json), .ephemeral, .never) }
  }

  package var isInit: Bool { role == .initializer || role == .sidecar }

  /// How Events name it.
  var fieldPath: String {
    let list = isInit ? "initContainers" : role == .regular ? "containers" : "ephemeralContainers"
    return "spec.\(list){\(name)}"
  }

  /// A matching restart rule (KEP-5307) comes before the policy.
  func restarts(afterExitCode code: Int) -> Bool {
    rule(forExitCode: code) != nil || restartPolicy == .always || (restartPolicy == .onFailure && code != 0)
  }

  /// One of its rules restarts all containers of the pod (KEP-5532).
  var mayRestartAll: Bool { spec.restartPolicyRules.contains { $0.action == "RestartAllContainers" } }

  func restartsAll(afterExitCode code: Int) -> Bool {
    rule(forExitCode: code)?.action == "RestartAllContainers"
  }

  private func rule(forExitCode code: Int) -> ContainerRestartRule? {
    spec.restartPolicyRules.first { rule in
      guard let codes = rule.exitCodes else { return false }
      return codes.values.contains(code) == (codes.operator == "In")
    }
  }
}
