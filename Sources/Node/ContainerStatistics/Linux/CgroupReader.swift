internal import Glibc

/// Reads cgroups and their networks for one measurement, through one buffer. All methods block. A cgroup is named by
/// its path from the root, which is the empty string.
///
/// A file takes three system calls. Descriptors are not kept between measurements: each would hold a page of the
/// kernel's memory, and a full node has thousands of these files.
package final class CgroupReader {
  package enum Scope: Sendable {
    /// CPU time, memory and swap with their limits, and threads.
    case basic
    case all
  }

  /// The rest of a longer file is not read. A pod decides how many processes and interfaces its files list.
  private static let maxFileBytes = 256 << 10
  /// The kernel fills a page with whole lines before it returns, so a read of less than this is the last.
  private static let shortRead = 2048

  private let isV2: Bool
  private let processDirectory: String
  /// The descriptor is negative for a controller that is not mounted.
  private let hierarchies: [(root: Int32, files: [CgroupFile])]
  private let buffer = UnsafeMutableBufferPointer<UInt8>.allocate(capacity: CgroupReader.maxFileBytes)

  package init(mountPoint: String, isV2: Bool, processDirectory: String = "/proc") {
    self.isV2 = isV2
    self.processDirectory = processDirectory
    hierarchies = (isV2 ? CgroupHierarchy.v2 : CgroupHierarchy.v1).map {
      (open(mountPoint + $0.directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC), $0.files)
    }
  }

  deinit {
    for hierarchy in hierarchies where hierarchy.root >= 0 { close(hierarchy.root) }
    buffer.deallocate()
  }

  package func exists(_ cgroup: String) -> Bool { faccessat(hierarchies[0].root, "." + cgroup, F_OK, 0) == 0 }

  /// Nil if the cgroup is gone.
  package func sample(of cgroup: String, _ scope: Scope) -> CgroupSample? {
    var (sample, isFound) = (CgroupSample(), false)
    let path = "." + cgroup
    for (root, files) in hierarchies where root >= 0 && (scope == .all || files.contains { $0.isBasic }) {
      let directory = openat(root, path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
      guard directory >= 0 else { continue }
      defer { close(directory) }
      for file in files where scope == .all || file.isBasic {
        let name = UnsafeRawPointer(file.name.utf8Start).assumingMemoryBound(to: CChar.self)
        guard let text = read(name, in: directory) else { continue }
        file.parse(text, into: &sample)
        isFound = true
      }
    }
    if sample[.processes] == 0 { readNestedProcesses(of: cgroup, into: &sample) }
    sample.complete()
    return isFound ? sample : nil
  }

  /// One of the processes in the cgroup itself.
  package func process(in cgroup: String) -> UInt64? {
    var sample = CgroupSample()
    readProcesses(of: cgroup, into: &sample)
    if sample[.processes] == 0 { readNestedProcesses(of: cgroup, into: &sample) }
    return sample[.firstProcess]
  }

  /// The first `limit` interfaces in the network namespace of the process, or for nil in our own.
  package func interfaces(of process: UInt64?, limit: Int) -> [InterfaceCounters] {
    let path = "\(processDirectory)/\(process.map { String($0) } ?? "self")/net/dev"
    return read(path, in: AT_FDCWD).map { InterfaceCounters.all(in: $0, limit: limit) } ?? []
  }

  package func deviceNames() -> DeviceNames {
    read(processDirectory + "/diskstats", in: AT_FDCWD).map { DeviceNames(diskStatistics: $0) }
      ?? DeviceNames()
  }

  private func readProcesses(of cgroup: String, into sample: inout CgroupSample) {
    guard let text = read(".\(cgroup)/cgroup.procs", in: hierarchies[0].root) else { return }
    CgroupHierarchy.processes.parse(text, into: &sample)
  }

  /// crun, CRI-O's default, puts a container's processes one level below its scope.
  private func readNestedProcesses(of cgroup: String, into sample: inout CgroupSample) {
    if isV2, cgroup.hasSuffix(".scope") { readProcesses(of: cgroup + "/container", into: &sample) }
  }

  /// The bytes are valid until the next call.
  private func read(_ name: UnsafePointer<CChar>, in directory: Int32) -> WordScanner.Bytes? {
    let file = openat(directory, name, O_RDONLY | O_CLOEXEC)
    guard file >= 0, let start = buffer.baseAddress else { return nil }
    defer { close(file) }
    var length = 0
    while length < buffer.count {
      let count = Glibc.read(file, start + length, buffer.count - length)
      guard count >= 0 else {
        if errno == EINTR { continue }
        return nil
      }
      length += count
      if count < Self.shortRead { break }
    }
    return WordScanner.Bytes(start: start, count: length)
  }
}
