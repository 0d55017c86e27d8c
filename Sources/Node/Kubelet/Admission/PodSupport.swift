internal import KubeObject
internal import KubeTypes

/// What a node refuses to run, whatever room it has.
///
/// A controller replaces a pod that was refused, so these are upstream's reasons and no more. A pod that needs
/// anything else that the node lacks, such as a type of volume, is admitted and waits.
enum PodSupport {
  /// These are namespaced, and cannot harm other pods or the node.
  private static let safeSysctls = [
    "kernel.shm_rmid_forced", "net.ipv4.ip_local_port_range", "net.ipv4.ip_local_reserved_ports",
    "net.ipv4.ip_unprivileged_port_start", "net.ipv4.ping_group_range", "net.ipv4.tcp_fin_timeout",
    "net.ipv4.tcp_keepalive_intvl", "net.ipv4.tcp_keepalive_probes", "net.ipv4.tcp_keepalive_time",
    "net.ipv4.tcp_rmem", "net.ipv4.tcp_syncookies", "net.ipv4.tcp_wmem",
  ]
  private static let ipcSysctls = ["kernel.sem", "kernel.shm*", "kernel.msg*", "fs.mqueue.*"]

  static func obstacle(to pod: Pod, runtime: RuntimeStatus?, _ settings: Kubelet.Settings) -> PodWorker
    .Failure?
  {
    let spec = pod.spec
    if runtime?.supportsAppArmor == false, needsAppArmor(pod) {
      return .init(
        reason: "AppArmor", message: "Cannot enforce AppArmor: AppArmor is not enabled on the host")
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

  private static func needsAppArmor(_ pod: Pod) -> Bool {
    let (spec, annotations) = (pod.spec, pod.annotations.dictionary)
    return (spec.initContainers + spec.containers).contains { container in
      if let own = container.securityContext?.appArmorProfile { return own.type != "Unconfined" }
      if let name = annotations["container.apparmor.security.beta.kubernetes.io/\(container.name)"],
        !name.isEmpty
      {
        return name != "unconfined"
      }
      return spec.securityContext?.appArmorProfile.map { $0.type != "Unconfined" } ?? false
    }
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
