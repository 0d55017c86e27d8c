import CLinux
import Glibc
package import Host
import Images
import KubeObject

/// The process that stands for a node outside it. It creates the node's cgroup, namespaces and link, and holds
/// the node's directory. The node lives as long as this process, so SIGKILL to it is a power loss.
package struct NodeMachine {
  private let node: LocalNode
  private let link: NodeLink
  private var routedPods: Set<CIDR> = []
  private var routedServices: Set<CIDR> = []

  /// Returns when the node has been shut down by a signal. `initArguments` make `tern` run `NodeInit`.
  package static func run(_ node: LocalNode, initArguments: [String]) throws(CommandFailure) {
    Signals.ignoreBrokenPipes()
    let signals = Signals.pipe([SIGTERM, SIGINT, SIGCHLD])
    let lock = try DirectoryLock(node.directory)
    defer { withExtendedLifetime(lock) {} }
    var machine = NodeMachine(node: node, link: try node.link())
    try node.removeRemains()
    do {
      try machine.run(initArguments, signals: signals)
    } catch {
      try? node.removeRemains()
      throw error
    }
    try node.removeRemains()
  }

  private mutating func run(_ initArguments: [String], signals: Int32) throws(CommandFailure) {
    try Directories.create(node.cniDirectory)
    let changes = try check(inotify_init1(Int32(IN_CLOEXEC | IN_NONBLOCK)), "create an inotify instance")
    defer { close(changes) }
    try check(
      inotify_add_watch(changes, node.cniDirectory, UInt32(IN_CLOSE_WRITE | IN_MOVED_TO)),
      "watch \(node.cniDirectory)")
    let tables = try HostTableMonitor(node.host)
    let power = try Pipe()
    defer { withExtendedLifetime(power) {} }
    let process = try startInit(initArguments, power: power)
    try SystemFile.write("\(process)\n", to: node.initFile)
    try link.create(for: process)
    _ = write(power.writeEnd, "1", 1)
    var isStopping = false
    var status: Int32 = 0
    while waitpid(process, &status, WNOHANG) != process {
      addRoutes()
      var waiting = [signals, changes, tables.changes].map {
        pollfd(fd: $0, events: Int16(POLLIN), revents: 0)
      }
      // An init that does not react ends with its cgroup.
      if poll(&waiting, isStopping ? 2 : 3, isStopping ? 5000 : -1) == 0 { return }
      if waiting[2].revents != 0 { tables.repair() }
      var events = [UInt8](repeating: 0, count: 4096)
      _ = read(changes, &events, events.count)
      if Signals.drain(signals).contains(where: { $0 != SIGCHLD }) {
        isStopping = true
        // A signal would be lost if process 1 had no handler yet.
        _ = write(power.writeEnd, "0", 1)
      }
    }
    guard isStopping else {
      throw CommandFailure("the init of \(node.name) \(ChildProcess.Termination(waitStatus: status))")
    }
  }

  private func startInit(_ arguments: [String], power: Pipe) throws(CommandFailure) -> Int32 {
    var cgroups: [Int32] = []
    defer { for file in cgroups { close(file) } }
    for directory in try node.cgroup.create() {
      cgroups.append(try check(open(directory + "/cgroup.procs", O_WRONLY | O_CLOEXEC), "open \(directory)"))
    }
    return try Executable.tern.start(
      arguments, files: [STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO, power.readEnd],
      environment: NodeEnvironment.entries(path: ProgramDirectories.all), cgroups: cgroups, isolated: true)
  }

  /// The node's CNI configuration says which pod ranges it has been given, unless it is another plugin's.
  private mutating func addRoutes() {
    let files = SystemFile.names(in: node.cniDirectory).filter {
      $0.hasSuffix(".conflist") || $0.hasSuffix(".conf")
    }
    let ranges = files.flatMap {
      NodeLink.podRanges(
        inCNIConfiguration: (try? SmallFile.read("\(node.cniDirectory)/\($0)", limit: 1 << 20)) ?? [])
    }.filter { range in
      link.plan.stacks.contains { $0.pods.contains(range.network) && range.prefix > $0.pods.prefix }
    }
    do {
      for range in ranges where !routedPods.contains(range) {
        try link.route(pods: range)
        routedPods.insert(range)
      }
      for stack in link.plan.stacks where !files.isEmpty && !routedServices.contains(stack.services) {
        try link.routeServices(of: stack, includingPods: ranges.isEmpty)
        routedServices.insert(stack.services)
      }
    } catch {
      StandardError.print("warning: this machine has no route to the pods of \(node.name): \(error)")
    }
  }
}
