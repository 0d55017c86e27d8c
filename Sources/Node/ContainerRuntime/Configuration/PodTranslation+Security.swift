internal import CRI
internal import KubeObject
internal import KubeTypes
internal import Kubelet
internal import SwiftProtobuf

extension PodTranslation {
  private static let maskedPaths = [
    "/proc/asound", "/proc/acpi", "/proc/interrupts", "/proc/kcore", "/proc/keys", "/proc/latency_stats",
    "/proc/timer_list", "/proc/timer_stats", "/proc/sched_debug", "/proc/scsi", "/sys/firmware",
    "/sys/devices/virtual/powercap",
  ]
  private static let readOnlyPaths = [
    "/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger",
  ]

  func sandboxSecurityContext() throws(RuntimeFailure) -> CRISandboxConfig.SecurityContext {
    let own = podContext
    var context = CRISandboxConfig.SecurityContext()
    context.namespaceOptions = try namespaces()
    context.privileged = PodContainer.all(of: pod).contains { $0.spec.securityContext?.privileged == true }
    // The pod's own profile need not allow what the sandbox's process does.
    context.seccomp.profileType = .runtimeDefault
    if let user = own.runAsUser {
      context.runAsUser.value = Int64(user)
      // Runtimes refuse a group without a user.
      if let group = own.runAsGroup { context.runAsGroup.value = Int64(group) }
    }
    context.supplementalGroups = supplementalGroups
    context.supplementalGroupsPolicy = supplementalGroupsPolicy
    if let options = own.seLinuxOptions { context.selinuxOptions = Self.seLinux(options) }
    return context
  }

  func securityContext(
    of container: Container, _ given: ContainerContext
  ) throws(RuntimeFailure) -> CRIContainerConfig.SecurityContext {
    let own = container.securityContext ?? SecurityContext()
    let shared = podContext
    var context = CRIContainerConfig.SecurityContext()
    context.namespaceOptions = try namespaces()
    if let target = given.targetID {
      context.namespaceOptions.pid = .target
      context.namespaceOptions.targetID = target
    }
    let user = own.runAsUser ?? shared.runAsUser
    if (own.runAsNonRoot ?? shared.runAsNonRoot) == true {
      try checkNonRoot(container, user: user, given.image)
    }
    if let user {
      context.runAsUser.value = Int64(user)
    } else if given.image.hasUid || given.image.username.isEmpty {
      context.runAsUser.value = given.image.uid.value
    } else {
      context.runAsUsername = given.image.username
    }
    if let group = own.runAsGroup ?? shared.runAsGroup { context.runAsGroup.value = Int64(group) }
    context.supplementalGroups = supplementalGroups
    context.supplementalGroupsPolicy = supplementalGroupsPolicy
    if let capabilities = own.capabilities {
      context.capabilities.add = capabilities.add
      context.capabilities.drop = capabilities.drop
    }
    context.privileged = own.privileged == true
    context.readonlyRootfs = own.readOnlyRootFilesystem == true
    context.noNewPrivs = own.allowPrivilegeEscalation == false
    if own.procMount != "Unmasked" {
      context.maskedPaths = Self.maskedPaths + node.thermalThrottlePaths
      context.readonlyPaths = Self.readOnlyPaths
    }
    if let options = own.seLinuxOptions ?? shared.seLinuxOptions {
      context.selinuxOptions = Self.seLinux(options)
    }
    context.seccomp = try seccomp(own.seccompProfile ?? shared.seccompProfile)
    if let profile = try appArmor(of: container) { context.apparmor = profile }
    return context
  }

  private var podContext: PodSecurityContext { pod.spec.securityContext ?? PodSecurityContext() }

  /// The same for users and groups. Empty for a pod with the host's users.
  var idMappings: [CRIIDMapping] {
    guard let hostIDs else { return [] }
    return [.with { ($0.hostID, $0.length) = (UInt32(hostIDs.lowerBound), UInt32(hostIDs.count)) }]
  }

  private func namespaces() throws(RuntimeFailure) -> CRINamespaceOption {
    let spec = pod.spec
    var options = CRINamespaceOption()
    options.network = spec.hostNetwork ? .node : .pod
    options.ipc = spec.hostIPC ? .node : .pod
    options.pid = spec.hostPID ? .node : spec.shareProcessNamespace == true ? .pod : .container
    guard spec.hostUsers == false else {
      if !settings.disabledGates.contains(.userNamespaces) { options.users.mode = .node }
      return options
    }
    guard hostIDs != nil else {
      throw RuntimeFailure("the record of the pod's user namespace is gone; delete the pod")
    }
    options.users = .with { ($0.mode, $0.uids, $0.gids) = (.pod, idMappings, idMappings) }
    return options
  }

  private var supplementalGroups: [Int64] {
    let context = podContext
    return ((context.fsGroup.map { [$0] } ?? []) + context.supplementalGroups).map { Int64($0) }
  }

  private var supplementalGroupsPolicy: CRISupplementalGroupsPolicy {
    podContext.supplementalGroupsPolicy == "Strict" ? .strict : .merge
  }

  private func checkNonRoot(_ container: Container, user: Int?, _ image: CRIImage) throws(RuntimeFailure) {
    let problem: String
    if let user {
      guard user == 0 else { return }
      problem = "container's runAsUser breaks non-root policy"
    } else if !image.hasUid, !image.username.isEmpty {
      problem =
        "container has runAsNonRoot and image has non-numeric user (\(image.username)), cannot verify user is non-root"
    } else if image.uid.value == 0 {
      problem = "container has runAsNonRoot and image will run as root"
    } else if !(1...Int64(Int32.max)).contains(image.uid.value) {
      // A runtime would cut the number to 32 bits, which can make it 0.
      problem = "container has runAsNonRoot and image has an invalid user id (\(image.uid.value))"
    } else {
      return
    }
    throw RuntimeFailure(
      "\(problem) (pod: \"\(pod.name)_\(pod.namespace)(\(pod.uid))\", container: \(container.name))",
      reason: .createContainerConfigError)
  }

  private func seccomp(_ profile: SeccompProfile?) throws(RuntimeFailure) -> CRISecurityProfile {
    guard let profile else {
      return .with { $0.profileType = settings.seccompDefault ? .runtimeDefault : .unconfined }
    }
    var result = CRISecurityProfile()
    result.profileType = Self.profileType(profile.type)
    if result.profileType == .localhost {
      guard let path = profile.localhostProfile, !path.isEmpty, !path.split(separator: "/").contains("..")
      else {
        throw RuntimeFailure(
          "a seccomp profile of type Localhost needs a localhostProfile below \(settings.rootDirectory)/seccomp",
          reason: .createContainerConfigError)
      }
      result.localhostRef = "\(settings.rootDirectory)/seccomp/\(path)"
    }
    return result
  }

  /// Nil leaves the choice to the runtime, which applies its default profile wherever there is AppArmor.
  private func appArmor(of container: Container) throws(RuntimeFailure) -> CRISecurityProfile? {
    let annotated = pod.annotations["container.apparmor.security.beta.kubernetes.io/\(container.name)"]
    guard
      let profile = container.securityContext?.appArmorProfile ?? annotated.flatMap(Self.appArmorProfile)
        ?? podContext.appArmorProfile
    else { return nil }
    var result = CRISecurityProfile()
    result.profileType = Self.profileType(profile.type)
    result.localhostRef = profile.localhostProfile ?? ""
    guard !node.hasAppArmor else { return result }
    guard result.profileType == .unconfined else {
      throw RuntimeFailure(
        "Cannot enforce AppArmor: AppArmor is not enabled on the host",
        reason: .createContainerConfigError)
    }
    return nil
  }

  private static func appArmorProfile(annotation: String) -> AppArmorProfile? {
    var profile = AppArmorProfile()
    if annotation.hasPrefix("localhost/") {
      profile.type = "Localhost"
      profile.localhostProfile = String(annotation.dropFirst("localhost/".count))
    } else {
      profile.type = annotation == "unconfined" ? "Unconfined" : "RuntimeDefault"
    }
    return annotation.isEmpty ? nil : profile
  }

  private static func profileType(_ name: String) -> CRISecurityProfile.ProfileType {
    name == "Unconfined" ? .unconfined : name == "Localhost" ? .localhost : .runtimeDefault
  }

  private static func seLinux(_ options: SELinuxOptions) -> CRISELinuxOption {
    var result = CRISELinuxOption()
    result.user = options.user
    result.role = options.role
    result.type = options.type
    result.level = options.level
    return result
  }
}
