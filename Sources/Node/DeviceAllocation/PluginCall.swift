/// A call to the plugin of a resource. Each gets one `Result`.
package struct PluginCall: Equatable, Sendable {
  package enum Operation: Equatable, Sendable {
    /// `GetPreferredAllocation`. The available devices include the required ones.
    case prefer(available: [String], required: [String], count: Int)
    case allocate([String])
  }

  package enum Result: Sendable {
    case preferred([String])
    /// The `ContainerAllocateResponse`, in protobuf.
    case allocated([UInt8])
    case failed(String)
  }

  package var resource: String
  package var podUID: String
  package var container: String
  package var operation: Operation

  package init(resource: String, podUID: String, container: String, operation: Operation) {
    self.resource = resource
    self.podUID = podUID
    self.container = container
    self.operation = operation
  }
}
