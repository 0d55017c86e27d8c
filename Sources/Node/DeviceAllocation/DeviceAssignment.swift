/// The devices that one container has of one resource. It keeps them across its restarts.
package struct DeviceAssignment: Equatable, Sendable {
  package var container: String
  package var resource: String
  /// The NUMA nodes of each device, by its ID.
  package var devices: [String: [Int64]]
  /// The plugin's `ContainerAllocateResponse`, in protobuf.
  package var response: [UInt8]

  package init(container: String, resource: String, devices: [String: [Int64]], response: [UInt8]) {
    self.container = container
    self.resource = resource
    self.devices = devices
    self.response = response
  }
}

/// What a container that is about to be created gets from device plugins and DRA drivers.
package struct ContainerDevices: Equatable, Sendable {
  package var assignments: [DeviceAssignment] = []
  package var claims: [ClaimRecord] = []
  /// Why it must not be created yet.
  package var problem: String?

  package init(_ assignments: [DeviceAssignment] = []) { self.assignments = assignments }
}
