internal import MetricTypes
internal import Synchronization
internal import VolumeManager

/// Upstream's series about volumes.
final class VolumeMetrics: Sendable {
  private static let bounds: [UInt64] = [
    100, 250, 500, 1000, 2500, 5000, 10_000, 15_000, 25_000, 50_000, 120_000, 300_000, 600_000,
  ].map { $0 * 1_000_000 }
  private static let maxSeries = 2048
  private static let operations = "storage_operation_duration_seconds"
  private static let calls = "csi_operations_seconds"

  /// By name and labels.
  private let histograms = Mutex<[String: [String: Histogram]]>([:])

  func record(_ call: VolumeCall, hasFailed: Bool, _ duration: Duration) {
    let isBlock = call.record.isBlock
    let name =
      switch call.action {
      case .stage: "mount_device"
      case .publish: isBlock ? "map_volume" : "volume_mount"
      case .expand: "volume_fs_resize"
      case .unpublish: isBlock ? "unmap_volume" : "volume_unmount"
      case .unstage: isBlock ? "unmap_device" : "unmount_device"
      }
    let labels = [
      ("migrated", "false"), ("operation_name", name), ("status", hasFailed ? "fail-unknown" : "success"),
      ("volume_plugin", Self.plugin(of: call.record)),
    ]
    record(Self.operations, labels, duration)
  }

  func record(driver: String, method: String, code: String, _ duration: Duration) {
    let labels = [
      ("driver_name", driver), ("grpc_status_code", code), ("method_name", method), ("migrated", "false"),
    ]
    record(Self.calls, labels, duration)
  }

  /// For the volumes that the kubelet makes itself.
  func record(plugin: String, hasFailed: Bool, _ duration: Duration) {
    let labels = [
      ("migrated", "false"), ("operation_name", "volume_mount"),
      ("status", hasFailed ? "fail-unknown" : "success"), ("volume_plugin", plugin),
    ]
    record(Self.operations, labels, duration)
  }

  /// `others` counts the volumes that the kubelet makes itself, by plugin.
  func text(_ manager: VolumeManager, others: [String: Int]) -> [UInt8] {
    var text = MetricText()
    let all = histograms.withLock { $0 }
    for (name, help) in [(Self.operations, "Operations on volumes."), (Self.calls, "Calls to CSI drivers.")] {
      text.family(name, .histogram, help)
      for (labels, histogram) in (all[name] ?? [:]).sorted(by: { $0.key < $1.key }) {
        histogram.write(name, labels: labels, into: &text)
      }
    }
    var counts = others.mapValues { (desired: $0, actual: $0) }
    for (record, isDesired, isActual) in manager.inventory {
      // A pod can name any driver, and must not add series by that.
      let plugin = manager.driver(of: record) == nil ? "kubernetes.io/csi" : Self.plugin(of: record)
      counts[plugin, default: (0, 0)].desired += isDesired ? 1 : 0
      counts[plugin, default: (0, 0)].actual += isActual ? 1 : 0
    }
    text.family("volume_manager_total_volumes", .gauge, "Volumes that pods want, and that are mounted.")
    for (plugin, count) in counts.sorted(by: { $0.key < $1.key }) {
      for (state, value) in [
        ("actual_state_of_world", count.actual), ("desired_state_of_world", count.desired),
      ] {
        let labels = Self.text([("plugin_name", plugin), ("state", state)])
        text.sample("volume_manager_total_volumes", labels, Double(value))
      }
    }
    return text.bytes
  }

  private func record(_ name: String, _ labels: [(String, String)], _ duration: Duration) {
    let labels = Self.text(labels)
    histograms.withLock { all in
      guard all[name]?[labels] != nil || all[name, default: [:]].count < Self.maxSeries else { return }
      let histogram = all[name]?[labels] ?? Histogram(boundsInNanoseconds: Self.bounds)
      all[name, default: [:]][labels] = histogram
      histogram.record(nanoseconds: UInt64(max(duration / .nanoseconds(1), 0)))
    }
  }

  private static func text(_ labels: [(String, String)]) -> String {
    labels.map { "\($0)=\"\(MetricText.escaped($1))\"" }.joined(separator: ",")
  }

  private static func plugin(of record: VolumeRecord) -> String {
    "kubernetes.io/" + record.plugin.rawValue + (record.plugin == .csi ? ":" + record.driver : "")
  }
}
