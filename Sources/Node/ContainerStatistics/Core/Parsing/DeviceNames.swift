internal import MetricTypes

/// The `device` labels of block devices.
package struct DeviceNames: Sendable {
  private var labels: [DeviceNumber: String] = [:]

  package init() {}

  /// Parses /proc/diskstats, whose lines begin with the two numbers and the name.
  init(diskStatistics text: WordScanner.Bytes) {
    var scanner = WordScanner(text)
    while var line = scanner.line() {
      guard let major = line.number(), let minor = line.number(), let name = line.word() else { continue }
      let escaped = MetricText.escaped(String(decoding: name, as: UTF8.self))
      labels[DeviceNumber(major: major, minor: minor)] = ",device=\"/dev/\(escaped)\""
    }
  }

  /// With a comma before it. What is no block device, such as a tmpfs, goes by its numbers.
  func label(_ device: DeviceNumber) -> String {
    labels[device] ?? ",device=\"\(device.major):\(device.minor)\""
  }
}
