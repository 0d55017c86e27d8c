/// The pods' mounts of local volumes, from the oldest. Unlike the kubelet's records, the kernel's table tells a pod that
/// has its volume from one that had it before a reboot.
struct LocalMountTable {
  private struct Mount {
    var podUID: Substring
    var volume: Substring
    /// The device and the directory on it. Two PersistentVolumes can have the same.
    var source: [Substring]
  }

  private var mounts: [Mount] = []

  /// `table` has the format of proc_pid_mountinfo(5).
  init(_ table: [UInt8]) {
    for line in table.split(separator: UInt8(ascii: "\n")) {
      let fields = line.split(separator: UInt8(ascii: " "), maxSplits: 5).map {
        String(decoding: $0, as: UTF8.self)[...]
      }
      guard fields.count > 4 else { continue }
      let names = Array(fields[4].split(separator: "/").suffix(5))
      guard names.count == 5, names[0] == "pods", names[3] == "kubernetes.io~local-volume" else { continue }
      mounts.append(Mount(podUID: names[1], volume: names[4], source: [fields[2], fields[3]]))
    }
  }

  /// Of pods that start together, it is false for exactly one.
  func hasEarlierPod(than podUID: String, on volume: String) -> Bool {
    guard let own = mounts.first(where: { $0.podUID == podUID && $0.volume == volume }) else { return false }
    return mounts.first { $0.source == own.source }?.podUID != own.podUID
  }
}
