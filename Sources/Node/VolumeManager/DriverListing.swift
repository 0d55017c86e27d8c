package import KubeObject
package import KubeTypes

/// How the registered CSI drivers appear in the Node and the CSINode.
package struct DriverListing: Sendable {
  /// A driver's answer to NodeGetInfo.
  package struct Entry: Equatable, Sendable {
    package var nodeID: String
    package var topology: [String: String]
    /// Zero for no limit.
    package var maxVolumes: Int64

    package init(nodeID: String, topology: [String: String], maxVolumes: Int64) {
      self.nodeID = nodeID
      self.topology = topology
      self.maxVolumes = maxVolumes
    }

    /// A label that the node has with another value would put volumes in the wrong place.
    package func collision(with node: Node) -> String? {
      for (key, value) in topology.sorted(by: { $0.key < $1.key }) {
        guard let label = node.labels[key], label != value else { continue }
        return "detected topology value collision: driver reported \"\(key):\(value)\" "
          + "but existing label is \"\(key):\(label)\""
      }
      return nil
    }
  }

  private static let annotation = "csi.volume.kubernetes.io/nodeid"

  private let drivers: [(key: String, value: Entry)]

  package init(_ drivers: [String: Entry]) { self.drivers = drivers.sorted { $0.key < $1.key } }

  /// A merge patch, or nil if the Node is right. Labels stay when their driver leaves, since volumes refer to them.
  package func patch(for node: Node) -> JSONValue? {
    let ids = FieldMap<String>(drivers.map { (key: $0.key, value: $0.value.nodeID) })
    let text = drivers.isEmpty ? nil : ids.fieldJSON.text
    var labels = FieldMap<String>()
    for (_, entry) in drivers {
      for (key, value) in entry.topology where node.labels[key] == nil { labels[key] = value }
    }
    guard !labels.isEmpty || node.annotations[Self.annotation] != text else { return nil }
    let annotations: JSONValue = [Self.annotation: text.map { .string($0) } ?? .null]
    return ["metadata": ["labels": labels.fieldJSON, "annotations": annotations]]
  }

  /// The next version of the CSINode, or nil if it is right. The API lets an entry change only its limit, so one that
  /// differs otherwise is left out of this version, and added by the next.
  package func next(after current: CSINode?, of node: Node) -> CSINode? {
    guard current != nil || !drivers.isEmpty else { return nil }
    var next = current ?? CSINode.with { $0.metadata.name = node.name }
    if !next.metadata.ownerReferences.contains(where: { $0.uid == node.uid }) {
      next.metadata.ownerReferences = [
        .with { ($0.apiVersion, $0.kind, $0.name, $0.uid) = ("v1", "Node", node.name, node.uid) }
      ]
    }
    let listed = next.spec.drivers
    let wanted: [CSINodeDriver] = drivers.compactMap { name, entry in
      let keys = entry.topology.keys.sorted()
      var driver =
        listed.first { $0.name == name }
        ?? .with { ($0.name, $0.nodeID, $0.topologyKeys) = (name, entry.nodeID, keys) }
      guard driver.nodeID == entry.nodeID, driver.topologyKeys.sorted() == keys else { return nil }
      let limit = Int(min(entry.maxVolumes, Int64(Int32.max)))
      driver.allocatable = limit > 0 ? VolumeNodeResources.with { $0.count = limit } : nil
      return driver
    }
    if wanted != listed { next.spec.drivers = wanted }
    return next == current ? nil : next
  }
}
