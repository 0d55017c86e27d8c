internal import KubeObject
internal import ValidationCore

/// The controls of the baseline level, which prevent the known ways out of a container. Programs compare their
/// messages, so they are kube-apiserver's.
enum BaselineChecks {
  private static let defaultCapabilities: Set<String> = [
    "AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD", "NET_BIND_SERVICE",
    "SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT",
  ]

  /// Each with the release that allowed it.
  private static let seLinuxTypes: [String: Int] = [
    "": 0, "container_t": 0, "container_init_t": 0, "container_kvm_t": 0, "container_engine_t": 31,
  ]
  private static let safeSysctls: [String: Int] = [
    "kernel.shm_rmid_forced": 0, "net.ipv4.ip_local_port_range": 0, "net.ipv4.tcp_syncookies": 0,
    "net.ipv4.ping_group_range": 0, "net.ipv4.ip_unprivileged_port_start": 0,
    "net.ipv4.ip_local_reserved_ports": 27, "net.ipv4.tcp_keepalive_time": 29, "net.ipv4.tcp_fin_timeout": 29,
    "net.ipv4.tcp_keepalive_intvl": 29, "net.ipv4.tcp_keepalive_probes": 29, "net.ipv4.tcp_rmem": 32,
    "net.ipv4.tcp_wmem": 32,
  ]

  /// Returns the type of an AppArmor or seccomp profile, unless it confines.
  private static func unconfinedType(_ profile: JSONValue?) -> [String] {
    guard let type = profile?.string(at: "type"), type != "RuntimeDefault", type != "Localhost" else {
      return []
    }
    return [type]
  }

  private static func confines(_ annotation: String) -> Bool {
    annotation == "runtime/default" || annotation.utf8.starts(with: "localhost/".utf8)
  }

  static func appArmor(_ pod: PodUnderReview, _: Int) -> Violation? {
    let found = pod.offenders(includingPod: true) { unconfinedType($0.optionalValue(at: "appArmorProfile")) }
    var annotations: [String] = []
    for (key, value) in pod.annotations
    where key.utf8.starts(with: "container.apparmor.security.beta.kubernetes.io/".utf8) {
      guard let profile = value.string, !profile.isEmpty, !confines(profile) else { continue }
      annotations.append("\(key)=\(goQuoted(profile))")
    }
    var subjects: [String] = found.isEmpty ? [] : [found.subject]
    if !annotations.isEmpty { subjects.append(annotations.noun("annotation")) }
    guard !subjects.isEmpty else { return nil }
    let values = found.distinctValues + annotations.sortedByBytes()
    return Violation(
      values.noun("forbidden AppArmor profile"),
      "\(subjects.joined(separator: " and ")) must not set AppArmor profile type to \(values.quoted)")
  }

  static func capabilities(_ pod: PodUnderReview, _: Int) -> Violation? {
    added(pod, beyond: defaultCapabilities).map { Violation("non-default capabilities", $0) }
  }

  /// Describes the containers that add other capabilities than those.
  static func added(_ pod: PodUnderReview, beyond allowed: Set<String>) -> String? {
    let found = pod.offenders { context -> [String] in
      // Swift takes the Kelvin sign for a K.
      context.strings(at: "capabilities", "add").filter { name in
        !allowed.contains(name) || name.utf8.contains { $0 > 127 }
      }
    }
    guard !found.isEmpty else { return nil }
    return
      "\(found.subject) must not include \(found.distinctValues.quoted) in securityContext.capabilities.add"
  }

  static func hostNamespaces(_ pod: PodUnderReview, _: Int) -> Violation? {
    let shared: [String] = ["hostNetwork", "hostPID", "hostIPC"].filter { pod.spec.bool(at: $0) }
    guard !shared.isEmpty else { return nil }
    return Violation("host namespaces", shared.map { $0 + "=true" }.joined(separator: ", "))
  }

  static func hostPaths(_ pod: PodUnderReview, _: Int) -> Violation? {
    let volumes = pod.spec.array(at: "volumes").filter { $0.hasValue(at: "hostPath") }
    guard !volumes.isEmpty else { return nil }
    return Violation("hostPath volumes", volumes.map { $0.string(at: "name") }.named("volume"))
  }

  static func hostPorts(_ pod: PodUnderReview, _: Int) -> Violation? {
    var found = Offenders()
    for container in pod.containers {
      let ports: [Int64] = container.fields.array(at: "ports").map { $0.int64(at: "hostPort") }
      found.add(container.name, ports.filter { $0 != 0 }.map { String($0) })
    }
    let ports = found.distinctValues
    return found.violation(
      "hostPort", "\(found.containers.use) \(ports.noun("hostPort")) \(ports.joined(separator: ", "))")
  }

  static func probeHosts(_ pod: PodUnderReview, _: Int) -> Violation? {
    var found = Offenders()
    for container in pod.containers {
      let fields = container.fields
      let handlers: [JSONValue?] = [
        fields["livenessProbe"], fields["readinessProbe"], fields["startupProbe"],
        fields.at("lifecycle", "postStart"), fields.at("lifecycle", "preStop"),
      ]
      for case let handler? in handlers {
        let hosts: [String] = [
          handler.string(at: "httpGet", "host"), handler.string(at: "tcpSocket", "host"),
        ]
        found.add(container.name, hosts.filter { !$0.isEmpty })
      }
    }
    found.containers = found.containers.sortedUnique()
    let reason = "probe or lifecycle host"
    return found.violation(reason, "\(found.containers.use) \(found.distinctValues.named(reason))")
  }

  static func privileged(_ pod: PodUnderReview, _: Int) -> Violation? {
    pod.offenders(where: { $0.bool(at: "privileged") })
      .violation("privileged", "must not set securityContext.privileged=true")
  }

  static func procMount(_ pod: PodUnderReview, _ release: Int) -> Violation? {
    pod.isExemptInUserNamespace(in: release) ? nil : RestrictedChecks.procMount(pod, release)
  }

  static func seLinux(_ pod: PodUnderReview, _ release: Int) -> Violation? {
    var types: [String] = []
    let found = pod.offenders(includingPod: true) { context -> [String] in
      guard let options = context.optionalValue(at: "seLinuxOptions") else { return [] }
      var fields: [String] = ["user", "role"].filter { !options.isEmpty(at: $0) }
      let type = options.string(at: "type")
      if seLinuxTypes[type].map({ release < $0 }) ?? true {
        types.append(type)
        fields.append("type")
      }
      return fields
    }
    guard !found.isEmpty else { return nil }
    var problems: [String] = types.isEmpty ? [] : [types.sortedUnique().named("type")]
    for field in ["user", "role"] where found.values.contains(field) {
      problems.append("\(field) may not be set")
    }
    return found.violation(
      "seLinuxOptions", "set forbidden securityContext.seLinuxOptions: \(problems.joined(separator: "; "))")
  }

  static func seccompAnnotations(_ pod: PodUnderReview, _: Int) -> Violation? {
    let prefix = "seccomp.security.alpha.kubernetes.io/"
    let keys: [String] = [prefix + "pod"] + pod.containers.map { "container.\(prefix)\($0.name)" }
    let found: [String] = keys.sortedUnique().compactMap { key in
      guard let profile = pod.annotations[key]?.string, !confines(profile), profile != "docker/default"
      else { return nil }
      return "\(key)=\(goQuoted(profile))"
    }
    guard !found.isEmpty else { return nil }
    return Violation(
      "seccompProfile", "forbidden \(found.noun("annotation")) \(found.joined(separator: ", "))")
  }

  static func seccomp(_ pod: PodUnderReview, _: Int) -> Violation? {
    let found = pod.offenders(includingPod: true) { unconfinedType($0.optionalValue(at: "seccompProfile")) }
    return found.violation(
      "seccompProfile", "must not set securityContext.seccompProfile.type to \(found.distinctValues.quoted)")
  }

  static func sysctls(_ pod: PodUnderReview, _ release: Int) -> Violation? {
    let names: [String] = pod.securityContext.array(at: "sysctls").map { $0.string(at: "name") }
    let unsafe = names.filter { name in safeSysctls[name].map { release < $0 } ?? true }
    return unsafe.isEmpty ? nil : Violation("forbidden sysctls", unsafe.joined(separator: ", "))
  }

  static func hostProcess(_ pod: PodUnderReview, _: Int) -> Violation? {
    pod.offenders(includingPod: true, where: { $0.bool(at: "windowsOptions", "hostProcess") })
      .violation("hostProcess", "must not set securityContext.windowsOptions.hostProcess=true")
  }
}
