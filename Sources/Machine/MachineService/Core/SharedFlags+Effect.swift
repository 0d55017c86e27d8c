package import MachineState
internal import RoleArguments

extension SharedFlags {
  /// The flags that the servers get. An eviction delay that the owner has set wins over one that a toleration implies.
  package var inEffect: SharedFlags {
    var flags = withoutFormerDefaults
    let (toleration, delay) = ("--default-unreachable-toleration-seconds=", "--lost-node-eviction-delay")
    let seconds = self[.apiserver].last { $0.hasPrefix(toleration) }.flatMap {
      Int($0.dropFirst(toleration.count))
    }
    if let seconds, let value = ClusterRoles.lostNodeDelay(forToleration: .seconds(seconds)),
      !self[.controllerManager].contains(where: { $0.hasPrefix(delay) })
    {
      flags[.controllerManager].append("\(delay)=\(value)")
    }
    return flags
  }
}
