internal import KubeAccess

/// Whom a process authenticates as. The bootstrap policy decides what each may do.
package enum Identity: Sendable {
  case administrator
  case controllerManager
  case cloudControllerManager
  case scheduler
  case node(String)

  /// - serviceAccount: one of kube-system that the process uses instead of its own identity.
  func user(serviceAccount: String? = nil) -> UserInfo {
    if let serviceAccount {
      let account = ServiceAccountName(namespace: "kube-system", name: serviceAccount)
      return UserInfo(name: account.userName, groups: account.groups + [KnownGroup.authenticated])
    }
    let (name, groups): (String, [String]) =
      switch self {
      case .administrator: ("admin", [KnownGroup.masters])
      case .controllerManager: ("system:kube-controller-manager", [])
      case .cloudControllerManager: ("system:cloud-controller-manager", [])
      case .scheduler: ("system:kube-scheduler", [])
      case .node(let name): ("system:node:\(name)", [KnownGroup.nodes])
      }
    return UserInfo(name: name, groups: groups + [KnownGroup.authenticated])
  }
}
