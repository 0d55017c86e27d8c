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
  /// Running pods may have devices that it does not name. Upstream ignores this key.
  package var isIncomplete = false
  /// Nil without the static CPU policy. It has a file of its own, and is no part of `json`.
  package var cpus: CPUCheckpoint?

  package init() {}

  /// Stands for a file that is missing or damaged.
  package static var lost: Self {
    var checkpoint = Self()
    checkpoint.isIncomplete = true
    return checkpoint
  }

  /// Returns nil for another format, and for a wrong checksum.
  package init?(_ json: JSONValue) {
    guard let data = json["Data"], data.object != nil,
      json["Checksum"]?.int64 == Int64(Self.checksum(of: data))
    else { return nil }
    isIncomplete = json["Incomplete"]?.bool == true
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
    let data: JSONValue = ["PodDeviceEntries": .array(list), "RegisteredDevices": .object(registered)]
    var file: JSONValue = ["Data": data, "Checksum": .integer(Int64(Self.checksum(of: data)))]
    if isIncomplete { file["Incomplete"] = .bool(true) }
    return file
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

  /// Upstream's hash of the data as go-spew prints it with `%#v`. Lists count in the order of the file, and the keys
  /// of maps are sorted.
  private static func checksum(of data: JSONValue) -> UInt32 {
    func list(_ items: [String]?) -> String { items.map { "[\($0.joined(separator: " "))]" } ?? "<nil>" }
    func dictionary(_ fields: [(key: String, value: JSONValue)]?) -> String {
      guard let fields else { return "<nil>" }
      return "map" + list(fields.map { $0.key + ":" + list($0.value.array?.compactMap(\.string)) })
    }
    let pods = data["PodDeviceEntries"]?.array?.map { entry -> String in
      let byNode = entry["DeviceIDs"]?.object?.sorted().sorted { (Int($0.key) ?? 0) < (Int($1.key) ?? 0) }
      let response: [UInt8]? = (entry["AllocResp"]?.string).flatMap { Base64.decode($0.utf8) }
      let fields: [String] = [
        "PodUID:(string)" + entry.string(at: "PodUID"),
        "ContainerName:(string)" + entry.string(at: "ContainerName"),
        "ResourceName:(string)" + entry.string(at: "ResourceName"),
        "DeviceIDs:(checkpoint.DevicesPerNUMA)" + dictionary(byNode),
        "AllocResp:([]uint8)" + list(response?.map { String($0) }),
      ]
      return "{\(fields.joined(separator: " "))}"
    }
    let registered = dictionary(data["RegisteredDevices"]?.object?.sorted())
    let text =
      "(checkpoint.checkpointData){PodDeviceEntries:([]checkpoint.PodDevicesEntry)\(list(pods)) "
      + "RegisteredDevices:(map[string][]string)\(registered)}"
    return FNV1a.hash32(text.utf8)
  }
}
