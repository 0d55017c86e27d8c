import Glibc
package import Host

/// Drops the packets between some processes and everything else, without a reset, as if their cable were pulled.
///
/// Invariant: the rules end with their `NFTSession`. After a crash the processes stay in a cgroup that has
/// no effect.
package final class ProcessPartition {
  private let nft: NFTSession
  private var activation = ""
  /// The directory of the cgroup into which each process has been moved. It is a child of the process's own.
  private var cgroups: [Int32: String] = [:]

  /// Why this process cannot partition others, if it cannot. `name` is that of the table and the cgroups.
  package static func obstacle(name: String) -> String? {
    guard geteuid() == 0 else { return "it needs root, for a packet filter" }
    do {
      try ProcessPartition(of: [getpid()], name: name).end()
      return nil
    } catch {
      return "it needs nft, cgroup v2 and Linux 5.13 or later: \(error)"
    }
  }

  /// Prepares the partition, which takes much longer than `begin`.
  package init(of processes: [Int32], name: String) throws(CommandFailure) {
    nft = try NFTSession()
    var matched: Set<PartitionRules.Cgroup> = []
    for process in processes { matched.insert(try move(process, into: name)) }
    // The mark leaves the low bits alone, which proxies use, and differs from that of another cluster's test.
    let rules = PartitionRules(
      table: name, mark: 0x7000_0000 | UInt32(getpid() & 0xfff) << 16,
      sockets: processes.flatMap(ProcessSocket.all(of:)), cgroups: Array(matched))
    for command in rules.preparation { try nft.send(command) }
    activation = rules.activation
  }

  deinit { end() }

  /// Packets are being dropped when this returns.
  package func begin() throws(CommandFailure) { try nft.send(activation) }

  package func end() {
    nft.end()
    for cgroup in Set(exchange(&cgroups, with: [:]).values) {
      for process in SystemFile.words(cgroup + "/cgroup.procs") {
        try? SystemFile.write(process, to: cgroup + "/../cgroup.procs")
      }
      rmdir(cgroup)
    }
  }

  private func move(_ process: Int32, into name: String) throws(CommandFailure) -> PartitionRules.Cgroup {
    let lines = SystemFile.text("/proc/\(process)/cgroup").split(separator: "\n")
    guard let mount = CgroupHierarchy.mounted.first(where: \.controllers.isEmpty)?.mountPoint,
      let own = lines.first(where: { $0.hasPrefix("0::") })?.dropFirst(3)
    else { throw CommandFailure("cgroup v2 is not mounted under \(CgroupHierarchy.root)") }
    guard !own.contains("\"") else { throw CommandFailure("nft cannot name the cgroup \(own)") }
    // A run that crashed has left the process there.
    let names = own.split(separator: "/").map(String.init).filter { $0 != name } + [name]
    let directory = ([mount] + names).joined(separator: "/")
    if mkdir(directory, 0o755) != 0, errno != EEXIST { try check(-1, "create \(directory)") }
    cgroups[process] = directory
    try SystemFile.write("\(process)", to: directory + "/cgroup.procs")
    return PartitionRules.Cgroup(
      path: String(directory.dropFirst(CgroupHierarchy.root.count + 1)), level: names.count)
  }
}
