/// The devices of one resource, as its plugin lists them.
package struct DeviceList: Equatable, Sendable {
  package struct Device: Equatable, Sendable {
    package var isHealthy: Bool
    package var numaNodes: [Int64]

    package init(isHealthy: Bool, numaNodes: [Int64] = []) {
      self.isHealthy = isHealthy
      self.numaNodes = numaNodes
    }
  }

  /// By ID.
  package let devices: [String: Device]
  /// Sorted.
  package let healthyIDs: [String]

  package init(_ devices: [String: Device] = [:]) {
    self.devices = devices
    healthyIDs = devices.filter(\.value.isHealthy).keys.sorted()
  }
}
