import Glibc
package import Host
import Images
import KubeObject

/// Process 1 of a node. It sets up the node's mounts and network, reaps orphans, and keeps the node's services
/// running. When it exits, the kernel kills everything else in the node.
package struct NodeInit {
  private struct Service {
    var name: String
    var executable: Executable
    var arguments: [String]
    var output = STDERR_FILENO
    var usesAPI = false
    var process: Int32?
    var startTime: UInt64?
  }

  /// A pipe from `NodeMachine`. Its first byte says that eth0 exists, a second asks for a shutdown, and its
  /// end is a power loss.
  private static let power: Int32 = 3
  private static let restartInterval: UInt64 = 1_000_000_000
  private static let shutdownTimeout: UInt64 = 2_000_000_000
  /// The service that runs once, between containerd and the kubelet.
  private static let images = "images"

  private var services: [Service]

  /// Runs `tern` with `nodeArguments` as the node's main service. If the node's directory has an executable
  /// named `command`, that runs in its place, and gets the whole command line as its arguments.
  package static func run(_ node: LocalNode, apiServers: String, nodeArguments: [String])
    throws(CommandFailure)
  {
    // Anywhere else the mounts would hide the machine's own files.
    guard getpid() == 1, readPower() else { throw CommandFailure("only `tern up` can start a node's init") }
    Signals.ignoreBrokenPipes()
    let signals = Signals.pipe([SIGCHLD])
    umask(0o022)
    // The services inherit the score that systemd's units give them, so that the kernel kills pods first.
    let canLowerOOMScores = (try? SystemFile.write("-999", to: "/proc/self/oom_score_adj")) != nil
    let link = try node.link()
    try check(sethostname(node.name, node.name.utf8.count), "set the host name")
    try NodeFileSystem(node: node, address: link.address, canLowerOOMScores: canLowerOOMScores).mount()
    try link.configureInside()
    let log = try check(
      open("/var/log/containerd.log", O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o644),
      "open containerd's log")
    let tern = Executable.tern
    var main = Service(name: "node", executable: tern, arguments: nodeArguments, usesAPI: true)
    if access(NodeFileSystem.nodeDirectory + "/command", X_OK) == 0 {
      main.executable = Executable(path: NodeFileSystem.nodeDirectory + "/command")
      main.arguments = [tern.path] + nodeArguments
    }
    var system = NodeInit(services: [
      Service(name: "containerd", executable: try Executable("containerd"), arguments: [], output: log),
      Service(
        name: "balancer", executable: tern,
        arguments: ["balance", "--listen", LocalNode.apiAddress, "--servers", apiServers], usesAPI: true),
      Service(
        name: images, executable: tern,
        arguments: [
          "image", "import", "--built-in", "--container-runtime-endpoint", ImageStore.defaultEndpoint,
        ]),
      main,
    ])
    StandardError.print("\(node.name) has booted with the address \(link.address.text)")
    system.supervise(signals: signals)
  }

  /// Returns false at the end of the pipe.
  private static func readPower() -> Bool {
    var byte: UInt8 = 0
    return read(power, &byte, 1) == 1
  }

  private mutating func supervise(signals: Int32) {
    while true {
      reap(restarts: true)
      startServices()
      var waiting = [signals, Self.power].map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
      _ = poll(&waiting, 2, services.contains { $0.process == nil } ? 20 : -1)
      _ = Signals.drain(signals)
      guard waiting[1].revents != 0 else { continue }
      if Self.readPower() { return shutDown() }
      // Sockets that are closing keep a network namespace, and with it the node's addresses, for minutes.
      try? NodeLink.remove("eth0")
      return
    }
  }

  private mutating func startServices() {
    let now = Clocks.monotonicNanoseconds()
    for index in services.indices {
      let service = services[index]
      let isImages = service.name == Self.images
      if isImages, access(ContainerdConfiguration.socket, F_OK) != 0 { return }
      if service.usesAPI, service.startTime == nil, BootHold.exists(at: LocalNode.kubernetesMountPoint) {
        continue
      }
      if service.process == nil, service.startTime.map({ now - $0 >= Self.restartInterval }) ?? true {
        services[index].startTime = now
        do {
          let process = try service.executable.start(
            service.arguments, files: [STDIN_FILENO, service.output, service.output])
          services[index].process = process
          try SystemFile.write("\(process)\n", to: "/run/tern/\(service.name).pid")
        } catch {
          StandardError.print("init: \(error)")
        }
      }
      if isImages { return }
    }
  }

  private mutating func reap(restarts: Bool) {
    var status: Int32 = 0
    while case let process = waitpid(-1, &status, WNOHANG), process > 0 {
      guard let index = services.firstIndex(where: { $0.process == process }) else { continue }
      let name = services[index].name
      services[index].process = nil
      unlink("/run/tern/\(name).pid")
      if name == Self.images, status == 0 {
        services.remove(at: index)
      } else if restarts {
        StandardError.print("init: \(name) \(ChildProcess.Termination(waitStatus: status)); restarting it")
      }
    }
  }

  /// Lets the services close their files. Containers end with the node.
  private mutating func shutDown() {
    for process in services.compactMap(\.process) { kill(process, SIGTERM) }
    let deadline = Clocks.monotonicNanoseconds() + Self.shutdownTimeout
    while services.contains(where: { $0.process != nil }), Clocks.monotonicNanoseconds() < deadline {
      usleep(10_000)
      reap(restarts: false)
    }
  }
}
