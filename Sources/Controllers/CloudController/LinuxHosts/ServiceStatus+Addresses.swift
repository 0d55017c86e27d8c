internal import HostNetworking
internal import KubeObject
internal import KubeTypes

extension Service {
  var statusWithoutAddresses: ServiceStatus {
    status.with {
      // What has a class now was written by the controller of that class.
      if spec.loadBalancerClass == nil { $0.loadBalancer.ingress = [] }
      $0.conditions.removeAll { $0.type == AddressHolder.conditionType }
    }
  }
}

extension ServiceStatus {
  mutating func set(_ condition: Condition, at now: Timestamp) {
    let old = conditions.first { $0.type == condition.type }
    guard old?.status != condition.status || old?.message != condition.message else { return }
    conditions.removeAll { $0.type == condition.type }
    conditions.append(condition.with { $0.lastTransitionTime = now })
  }
}
