internal import MetricTypes

/// The `kubelet_volume_stats_*` families of `/metrics`. A claim that several pods use has its series once.
enum VolumeMetrics {
  static func page(of volumes: [VolumeUsage]) -> [UInt8] {
    var seen: Set<String> = []
    let claims = volumes.compactMap { volume -> (labels: String, volume: VolumeUsage)? in
      guard let claim = volume.claim.map(MetricText.escaped) else { return nil }
      let labels = "namespace=\"\(MetricText.escaped(volume.namespace))\",persistentvolumeclaim=\"\(claim)\""
      return seen.insert(labels).inserted ? (labels, volume) : nil
    }
    var text = MetricText()
    func family(_ suffix: String, _ help: String, _ value: (VolumeUsage) -> Int?) {
      let name = "kubelet_volume_stats_" + suffix
      let series = claims.compactMap { claim in value(claim.volume).map { (claim.labels, $0) } }
      if !series.isEmpty { text.family(name, .gauge, help) }
      for (labels, number) in series { text.sample(name, labels, Double(number)) }
    }
    family("available_bytes", "Free space of the claim's volume.", \.availableBytes)
    family("capacity_bytes", "Size of the claim's volume.", \.capacityBytes)
    family("inodes", "Inodes of the claim's volume.", \.inodes)
    family("inodes_free", "Free inodes of the claim's volume.", \.inodesFree)
    family("inodes_used", "Used inodes of the claim's volume.", \.inodesUsed)
    family("used_bytes", "Used space of the claim's volume.", \.usedBytes)
    return text.bytes
  }
}
