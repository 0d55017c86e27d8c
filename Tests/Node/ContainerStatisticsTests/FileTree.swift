import ContainerStatistics
import Foundation

/// Plain files in place of /sys/fs/cgroup, with those of /proc below `proc`.
final class FileTree {
  let path = NSTemporaryDirectory() + "tern-cgroups-" + UUID().uuidString

  init(_ files: [String: String]) throws {
    for (name, text) in files {
      let file = URL(fileURLWithPath: "\(path)/\(name)")
      try FileManager.default.createDirectory(
        at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
      try Data(text.utf8).write(to: file)
    }
  }

  deinit { try? FileManager.default.removeItem(atPath: path) }

  func reader(isV2: Bool) -> CgroupReader {
    CgroupReader(mountPoint: path, isV2: isV2, processDirectory: path + "/proc")
  }

  /// The series of one cgroup, without `container_` and without the labels that all of them have.
  func series(of cgroup: String, isV2: Bool) -> Set<String> {
    let reader = reader(isV2: isV2)
    guard let sample = reader.sample(of: cgroup, .all) else { return [] }
    var snapshot = NodeSnapshot(time: 99)
    snapshot.cgroups = [.init(labels: CgroupLabels(cgroup: cgroup), sample: sample)]
    snapshot.deviceNames = reader.deviceNames()
    let shared = #"container="",id="\#(cgroup)",image="",name="",namespace="",pod="""#
    return Set(
      samples(of: snapshot).filter { $0.contains(shared) }.map {
        String($0.dropFirst("container_".count)).replacing(shared + ",", with: "")
          .replacing("{\(shared)}", with: "")
      })
  }
}

func lines(of snapshot: NodeSnapshot) -> [String] {
  Array(CadvisorPage(snapshot).joined()).split(separator: 10).map { String(decoding: $0, as: UTF8.self) }
}

func samples(of snapshot: NodeSnapshot) -> [String] { lines(of: snapshot).filter { !$0.hasPrefix("#") } }
