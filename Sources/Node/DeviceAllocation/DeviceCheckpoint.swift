internal import Bytes
package import KubeObject

/// What a kubelet leaves for the next one. The format is that of upstream's `kubelet_internal_checkpoint`, so
/// either kubelet can take over the other's pods.
package struct DeviceCheckpoint: Equatable, Sendable {
  /// Stands for the NUMA node of a device that has none.
  private static let noNode: Int64 = -1

  /// By pod UID.
  package var assignments: [String: [DeviceAssignment]] = [:]
  /// The healthy devices of each resource that has or had a plugin.
  package var resources: [String: [String]] = [:]

  package init() {}

  /// Returns nil for another format. The checksum is not compared: it depends on how a Go library prints the data,
  /// and both kubelets replace the file atomically.
  package init?(_ json: JSONValue) {
    guard let data = json["Data"], data.object != nil else { return nil }
    for (resource, ids) in data["RegisteredDevices"]?.object?.sorted() ?? [] {
      resources[resource] = ids.array?.compactMap(\.string) ?? []
    }
    for entry in data.array(at: "PodDeviceEntries") {
      guard let byNode = entry["DeviceIDs"]?.object,
        let response = Base64.decode(entry.string(at: "AllocResp").utf8)
      else { return nil }
      var devices: [String: [Int64]] = [:]
      for (name, ids) in byNode.sorted() {
        guard let node = Int64(name) else { return nil }
        for id in ids.array?.compactMap(\.string) ?? [] {
          devices[id, default: []] += node == Self.noNode ? [] : [node]
        }
      }
      assignments[entry.string(at: "PodUID"), default: []].append(
        DeviceAssignment(
          container: entry.string(at: "ContainerName"), resource: entry.string(at: "ResourceName"),
          devices: devices.mapValues { $0.sorted() }, response: response))
    }
  }

  package var json: JSONValue {
    let list = entries.map { uid, assignment -> JSONValue in
      var byNode = JSONObject()
      for (node, ids) in Self.idsByNode(of: assignment) { byNode.append(String(node), .strings(ids)) }
      return [
        "PodUID": .string(uid), "ContainerName": .string(assignment.container),
        "ResourceName": .string(assignment.resource), "DeviceIDs": .object(byNode),
        "AllocResp": .string(Base64.encode(assignment.response)),
      ]
    }
    var registered = JSONObject()
    for (resource, ids) in resources { registered.append(resource, .strings(ids)) }
    return [
      "Data": ["PodDeviceEntries": .array(list), "RegisteredDevices": .object(registered)],
      "Checksum": .integer(Int64(checksum)),
    ]
  }

  private var entries: [(uid: String, assignment: DeviceAssignment)] {
    assignments.sorted { $0.key < $1.key }.flatMap { uid, list in list.map { (uid, $0) } }
  }

  private static func idsByNode(of assignment: DeviceAssignment) -> [(key: Int64, value: [String])] {
    var byNode: [Int64: [String]] = [:]
    for (id, nodes) in assignment.devices.sorted(by: { $0.key < $1.key }) {
      for node in nodes.isEmpty ? [noNode] : nodes { byNode[node, default: []].append(id) }
    }
    return byNode.sorted { $0.key < $1.key }
  }

  /// Upstream's kubelet ignores a file without this hash of the data as go-spew prints it with `%#v`.
  private var checksum: UInt32 {
    func list(_ items: [String]) -> String { "[\(items.joined(separator: " "))]" }
    let pods = entries.map { uid, assignment in
      let ids = Self.idsByNode(of: assignment).map { "\($0.key):\(list($0.value))" }
      return "{PodUID:(string)\(uid) ContainerName:(string)\(assignment.container) "
        + "ResourceName:(string)\(assignment.resource) DeviceIDs:(checkpoint.DevicesPerNUMA)map\(list(ids)) "
        + "AllocResp:([]uint8)\(list(assignment.response.map { String($0) }))}"
    }
    let registered = resources.sorted { $0.key < $1.key }.map { "\($0.key):\(list($0.value))" }
    let text =
      "(checkpoint.checkpointData){PodDeviceEntries:([]checkpoint.PodDevicesEntry)\(list(pods)) "
      + "RegisteredDevices:(map[string][]string)map\(list(registered))}"
    return FNV1a.hash32(text.utf8)
  }
}
