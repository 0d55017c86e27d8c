/// The labels of Endpoints, EndpointSlices and nodes that these controllers read or write.
enum NetworkLabel {
  static let serviceName = "kubernetes.io/service-name"
  static let headless = "service.kubernetes.io/headless"
  static let endpointsManagedBy = "endpoints.kubernetes.io/managed-by"
  static let sliceManagedBy = "endpointslice.kubernetes.io/managed-by"
  static let skipMirror = "endpointslice.kubernetes.io/skip-mirror"
  static let zone = "topology.kubernetes.io/zone"
}

/// The annotations that these controllers read or write.
enum NetworkAnnotation {
  static let triggerTime = "endpoints.kubernetes.io/last-change-trigger-time"
  static let overCapacity = "endpoints.kubernetes.io/over-capacity"
  static let topologyMode = "service.kubernetes.io/topology-mode"
  static let deprecatedTopologyHints = "service.kubernetes.io/topology-aware-hints"
  static let lastApplied = "kubectl.kubernetes.io/last-applied-configuration"
  /// Marks Endpoints that are a lock for leader election and belong to no Service.
  static let leader = "control-plane.alpha.kubernetes.io/leader"
}
