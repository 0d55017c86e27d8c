internal import Glibc

/// The names of upstream's programs, by which tools such as Longhorn and kube-bench look for a component's process.
package enum ProcessName {
  private static let bySubcommand = [
    "apiserver": "kube-apiserver", "controller-manager": "kube-controller-manager", "kubelet": "kubelet",
    "proxy": "kube-proxy", "scheduler": "kube-scheduler",
  ]

  /// The first word of a supervised child's command line. Its subcommand still follows.
  static func of(subcommand: String?) -> String { subcommand.flatMap { bySubcommand[$0] } ?? "tern" }

  /// Returns the subcommand and its flags if the program was started under one of these names, and otherwise nil. A link
  /// with such a name thus takes the place of upstream's program, as in kubeadm's manifests.
  package static func arguments(in commandLine: [String]) -> [String]? {
    let name = commandLine.first?.split(separator: "/").last.map(String.init)
    guard let subcommand = bySubcommand.first(where: { $0.value == name })?.key else { return nil }
    let rest = Array(commandLine.dropFirst())
    return rest.first == subcommand ? rest : [subcommand] + rest
  }

  /// Tells the kernel the name too, because `ps -C` and `pgrep` go by that. A failure leaves the file's name there.
  package static func adopt(subcommand: String) {
    let (name, descriptor) = (of(subcommand: subcommand), open("/proc/self/comm", O_WRONLY | O_CLOEXEC))
    guard descriptor >= 0 else { return }
    _ = write(descriptor, name, name.utf8.count)
    close(descriptor)
  }
}
