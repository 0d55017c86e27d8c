internal import Glibc
internal import Host

/// What the mount table says of the volumes that the volume manager has mounted for one pod. The table is asked, since
/// a mount itself may hang.
struct MountedVolumes: Sendable {
  private let marker: String
  /// By the mount point from `marker` on, because the path before it may lead through links.
  private var takesLabels: [Substring: Bool] = [:]

  /// `table` has the format of proc_pid_mountinfo(5).
  init(podUID: String, table: [UInt8]) {
    marker = "/pods/\(podUID)/volumes/"
    for line in table.split(separator: UInt8(ascii: "\n")) {
      let fields = line.split(separator: UInt8(ascii: " "), omittingEmptySubsequences: false)
      guard fields.count >= 10, let key = key(String(decoding: fields[4], as: UTF8.self)) else { continue }
      let texts = fields.map { String(decoding: $0, as: UTF8.self) }
      let options = (texts[5] + "," + texts[texts.count - 1]).split(separator: ",")
      takesLabels[key] =
        options.contains("seclabel") && !options.contains("ro") && !texts[texts.count - 3].hasPrefix("nfs")
    }
  }

  /// Blocks. A table that cannot be read counts as empty.
  init(podUID: String) {
    let table = try? SmallFile.read("/proc/thread-self/mountinfo", limit: 64 << 20)
    self.init(podUID: podUID, table: table ?? [])
  }

  func contains(_ path: String) -> Bool { key(path).map { takesLabels[$0] != nil } ?? false }

  /// Whether the volume is writable and keeps an SELinux label for each file. An export is shared with other nodes, and
  /// never counts.
  func canBeRelabelled(_ path: String) -> Bool { key(path).flatMap { takesLabels[$0] } ?? false }

  private func key(_ path: String) -> Substring? {
    path.withCString { strstr($0, marker) != nil }
      ? path.firstRange(of: marker).map { path[$0.lowerBound...] } : nil
  }
}
