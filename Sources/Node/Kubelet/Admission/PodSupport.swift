internal import KubeObject
internal import KubeTypes

/// What a node refuses to run, whatever room it has.
enum PodSupport {
  /// These are namespaced, and cannot harm other pods or the node.
  private static let safeSysctls = [
    "kernel.shm_rmid_forced", "net.ipv4.ip_local_port_range", "net.ipv4.ip_local_reserved_ports",
    "net.ipv4.ip_unprivileged_port_start", "net.ipv4.ping_group_range", "net.ipv4.tcp_fin_timeout",
    "net.ipv4.tcp_keepalive_intvl", "net.ipv4.tcp_keepalive_probes", "net.ipv4.tcp_keepalive_time",
    "net.ipv4.tcp_rmem", "net.ipv4.tcp_syncookies", "net.ipv4.tcp_wmem",
  ]
  private static let ipcSysctls = ["kernel.sem", "kernel.shm*", "kernel.msg*", "fs.mqueue.*"]

  static func unsupported(_ feature: String) -> PodWorker.Failure {
    .init(reason: "Unsupported", message: "This node's kubelet does not support \(feature)")
  }

  static func obstacle(
    to pod: Pod, resources: FieldMap<Quantity>, runtime: RuntimeStatus?, _ settings: Kubelet.Settings
  ) -> PodWorker.Failure? {
    let spec = pod.spec
    if let feature = missingFeature(for: pod, resources: resources, settings.capabilities) {
      return unsupported(feature)
    }
    if spec.securityContext?.supplementalGroupsPolicy == "Strict",
      runtime?.supportsSupplementalGroupsPolicy == false
    {
      return .init(
        reason: "SupplementalGroupsPolicyNotSupported",
        message: "SupplementalGroupsPolicy=Strict is not supported in this node")
    }
    for sysctl in spec.securityContext?.sysctls ?? [] {
      let allowed = safeSysctls + settings.allowedUnsafeSysctls
      if let problem = problem(withSysctl: sysctl.name, of: spec, allowed: allowed) {
        return .init(reason: "SysctlForbidden", message: "forbidden sysctl: \"\(sysctl.name)\" \(problem)")
      }
    }
    return nil
  }

  private static func missingFeature(
    for pod: Pod, resources: FieldMap<Quantity>, _ host: HostCapabilities
  ) -> String? {
    let spec = pod.spec
    if spec.hostUsers == false, !host.hasUserNamespaces { return "user namespaces (hostUsers: false)" }
    if !spec.resourceClaims.isEmpty, !host.assignsDevices { return "resource claims" }
    for volume in spec.volumes where !host.mountsAllVolumeTypes && !isSupported(volume) {
      let type = volume.json.object?.keys.filter { $0 != "name" }.min() ?? "unknown"
      return "volumes of type \(type), which \"\(volume.name)\" has"
    }
    for container in spec.initContainers + spec.containers {
      if container.restartPolicyRules.contains(where: { $0.action == "RestartAllContainers" }) {
        return "the restart rule RestartAllContainers"
      }
      for (name, amount) in container.resources.requests
      where !host.assignsDevices && name.contains("/") && amount.sign > 0 && resources[name] == nil {
        return "device plugins, and the node has no resource \(name)"
      }
    }
    return nil
  }

  private static func isSupported(_ volume: Volume) -> Bool {
    volume.projected != nil || volume.emptyDir != nil || volume.configMap != nil || volume.secret != nil
      || volume.downwardAPI != nil || volume.hostPath != nil || volume.persistentVolumeClaim != nil
      || volume.ephemeral != nil
  }

  private static func problem(withSysctl written: String, of spec: PodSpec, allowed: [String]) -> String? {
    // As in sysctl.d(5), a name whose first separator is a slash has the two separators swapped.
    let isPath = written.first { $0 == "." || $0 == "/" } == "/"
    let name = isPath ? String(written.map { $0 == "/" ? "." : $0 == "." ? "/" : $0 }) : written
    func matches(_ pattern: String) -> Bool {
      pattern.hasSuffix("*") ? name.hasPrefix(pattern.dropLast()) : name == pattern
    }
    guard allowed.contains(where: matches) else { return "not allowlisted" }
    if name.hasPrefix("net.") { return spec.hostNetwork ? "not allowed with host net enabled" : nil }
    if ipcSysctls.contains(where: matches) { return spec.hostIPC ? "not allowed with host ipc enabled" : nil }
    return "is not known to be namespaced"
  }
}
