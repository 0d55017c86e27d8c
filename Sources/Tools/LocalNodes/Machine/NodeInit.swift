import Glibc
package import Host
import Images
import KubeObject
import Logging
import Supervision

/// Process 1 of a node. It sets up the node's mounts and network, reaps orphans, and keeps the node's services
/// running. When it exits, the kernel kills everything else in the node.
package enum NodeInit {
  /// Runs `tern` with `nodeArguments` as the node's main service. If the node's directory has an executable
  /// named `command`, that runs in its place, and gets the whole command line as its arguments.
  package static func run(_ node: LocalNode, apiServers: String, nodeArguments: [String])
    throws(CommandFailure)
  {
    // Anywhere else the mounts would hide the machine's own files.
    guard getpid() == 1, NodeServices.readPower() else {
      throw CommandFailure("only `tern up` can start a node's init")
    }
    Signals.ignoreBrokenPipes()
    let signals = Signals.pipe([SIGCHLD])
    umask(0o022)
    // The services inherit the score that systemd's units give them, so that the kernel kills pods first.
    let canLowerOOMScores = (try? SystemFile.write("-999", to: "/proc/self/oom_score_adj")) != nil
    let link = try node.link()
    try check(sethostname(node.name, node.name.utf8.count), "set the host name")
    try NodeFileSystem(node: node, address: link.address, canLowerOOMScores: canLowerOOMScores).mount()
    try link.configureInside()
    var services = try NodeServices(signals: signals, apiServers: apiServers, nodeArguments: nodeArguments)
    StandardError.print("\(node.name) has booted with the address \(link.address.text)")
    services.run()
  }
}

private struct NodeServices: Supervisor {
  enum Service: String, CaseIterable {
    case containerd, balancer
    /// It runs once, between containerd and the kubelet.
    case images
    case node
  }

  /// A pipe from `NodeMachine`. Its first byte says that eth0 exists, a second asks for a shutdown, and its
  /// end is a power loss.
  private static let power: Int32 = 3

  var children: ChildProcesses<Service>
  /// Each begins with the program's path.
  private let commands: [Service: [String]]
  private var hasImages = false
  private var started: Set<Service> = []

  init(signals: Int32, apiServers: String, nodeArguments: [String]) throws(CommandFailure) {
    let logger = Logger(label: "tern.init") { _ in
      StandardErrorLogHandler(name: "init", format: .text, logLevel: .warning)
    }
    children = ChildProcesses(Service.allCases, signals: signals, runDirectory: "/run/tern", logger: logger)
    children.reapsOrphans = true
    let (tern, wrapper) = (Executable.tern.path, NodeFileSystem.nodeDirectory + "/command")
    let containerd = try Executable("containerd").path
    commands = [
      .containerd: ["/bin/sh", "-c", #"exec "$0" >>/var/log/containerd.log 2>&1"#, containerd],
      .balancer: [tern, "balance", "--listen", LocalNode.apiAddress, "--servers", apiServers],
      .images: [
        tern, "image", "import", "--built-in", "--container-runtime-endpoint", ImageStore.defaultEndpoint,
      ],
      .node: (access(wrapper, X_OK) == 0 ? [wrapper] : []) + [tern] + nodeArguments,
    ]
  }

  /// Returns false at the end of the pipe.
  static func readPower() -> Bool {
    var byte: UInt8 = 0
    return read(power, &byte, 1) == 1
  }

  mutating func run() {
    _ = supervise()
    if Self.readPower() {
      // This lets the services close their files. Containers end with the node.
      children.stop([Service.allCases]) { _ in .seconds(2) }
    } else {
      // Sockets that are closing keep a network namespace, and with it the node's addresses, for minutes.
      try? NodeLink.remove("eth0")
    }
  }

  var input: Int32? { Self.power }

  func inspect() -> Bool {
    var power = pollfd(fd: Self.power, events: Int16(POLLIN), revents: 0)
    return poll(&power, 1, 0) <= 0
  }

  mutating func start(_ service: Service) {
    guard canStart(service), let command = commands[service] else {
      return children.schedule.postpone(service, until: Clocks.uptime + .milliseconds(20))
    }
    var options = ChildOptions()
    options.program = command[0]
    if [.node, .balancer].contains(service) { options.hangTimeout = ChildOptions.usualHangTimeout }
    children.start(service, arguments: Array(command.dropFirst()), options: options)
    started.insert(service)
  }

  private func canStart(_ service: Service) -> Bool {
    var isHeld: Bool { !started.contains(service) && BootHold.exists(at: LocalNode.kubernetesMountPoint) }
    return switch service {
    case .containerd: true
    case .balancer: !isHeld
    case .images: access(ContainerdConfiguration.socket, F_OK) == 0
    case .node: hasImages && !isHeld
    }
  }

  mutating func handle(_ exit: ChildProcesses<Service>.Exit) {
    if exit.component == .images, exit.termination == .code(0) {
      hasImages = true
      children.schedule.remove(.images)
    } else {
      StandardError.print("init: \(exit.component.rawValue) \(exit.termination); restarting it")
    }
  }
}
