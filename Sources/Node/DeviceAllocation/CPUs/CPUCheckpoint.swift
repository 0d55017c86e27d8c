internal import Bytes
package import KubeObject

/// Which CPUs each container runs on under the static policy. The format is that of upstream's `cpu_manager_state`.
package struct CPUCheckpoint: Equatable, Sendable {
  /// The CPUs of all containers that have none of their own.
  package var shared: Set<Int>
  /// By pod UID, then by container.
  package var exclusive: [String: [String: Set<Int>]]

  package init(shared: Set<Int>, exclusive: [String: [String: Set<Int>]] = [:]) {
    self.shared = shared
    self.exclusive = exclusive
  }

  /// Returns nil for another format, and for a wrong checksum.
  package init?(_ json: JSONValue) {
    guard json["checksum"]?.int64 == Self.checksum(of: json),
      let shared = CPUList.parse(json.string(at: "defaultCpuSet"))
    else { return nil }
    self.init(shared: shared)
    for (uid, containers) in json["entries"]?.object?.sorted() ?? [] {
      for (name, list) in containers.object?.sorted() ?? [] {
        guard let cpus = list.string.flatMap(CPUList.parse) else { return nil }
        exclusive[uid, default: [:]][name] = cpus
      }
    }
  }

  package func cpus(ofPod uid: String, container: String) -> Set<Int> { exclusive[uid]?[container] ?? shared }

  package var json: JSONValue {
    var entries = JSONObject()
    for (uid, containers) in exclusive {
      var lists = JSONObject()
      for (name, cpus) in containers { lists.append(name, .string(CPUList.text(cpus))) }
      entries.append(uid, .object(lists))
    }
    var file: JSONValue = ["policyName": "static", "defaultCpuSet": .string(CPUList.text(shared))]
    if !exclusive.isEmpty { file["entries"] = .object(entries) }
    file["checksum"] = .integer(Self.checksum(of: file))
    return file
  }

  /// Upstream hashes the data as go-spew prints it, as it does for `DeviceCheckpoint`.
  private static func checksum(of file: JSONValue) -> Int64 {
    func printed(_ value: JSONValue?) -> String {
      let fields = (value?.object?.sorted() ?? []).map { "\($0.key):\(printed($0.value))" }
      return value?.string ?? "map[\(fields.joined(separator: " "))]"
    }
    let fields = [
      "PolicyName:(string)" + file.string(at: "policyName"),
      "DefaultCPUSet:(string)" + file.string(at: "defaultCpuSet"),
      "Entries:(map[string]map[string]string)" + printed(file["entries"]), "Checksum:(checksum.Checksum)0",
    ]
    return Int64(FNV1a.hash32("(*state.CPUManagerCheckpoint){\(fields.joined(separator: " "))}".utf8))
  }
}
