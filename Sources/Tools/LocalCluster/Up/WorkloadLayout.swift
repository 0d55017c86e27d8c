import APICredentials
import ClusterControl
import ComponentHost
import StoreConfiguration

/// The processes that a `[nodes]` section adds to `tern up`: schedulers, controller managers and nodes.
struct WorkloadLayout: Sendable {
  /// One process, which runs the nodes with these numbers.
  struct NodeProcess: Equatable, Sendable {
    var name: String
    var numbers: ClosedRange<Int>

    var nodeNames: [String] { numbers.map { "\(WorkloadLayout.nodePrefix)\($0)" } }
  }

  static let nodePrefix = "node-"
  /// It has a /24 for each of 32,768 nodes, and does not overlap the default range of Services.
  static let podRange = "10.128.0.0/9"
  private static let maxSingleNodes = 8
  /// A process with several nodes has to list all pods, so there are only a few of them.
  private static let groups = 4

  let roles: [ComponentRole]
  let nodeProcesses: [NodeProcess]

  init(_ nodes: NodeConfiguration, withRealNodes: Bool = false) {
    roles = ComponentRole.all(withRealNodes: withRealNodes)
    guard !withRealNodes, nodes.count > Self.maxSingleNodes else {
      nodeProcesses = (0..<nodes.count).map { index in
        NodeProcess(name: "\(Self.nodePrefix)\(index + 1)", numbers: (index + 1)...(index + 1))
      }
      return
    }
    nodeProcesses = (0..<Self.groups).map { group in
      let first = nodes.count * group / Self.groups + 1
      return NodeProcess(
        name: "nodes-\(group + 1)", numbers: first...(nodes.count * (group + 1) / Self.groups))
    }
  }
}

extension ComponentRole {
  static func all(withRealNodes: Bool) -> [ComponentRole] {
    withRealNodes ? allCases : [.scheduler, .controllerManager]
  }

  var user: String {
    guard let component = ClusterCredentials.components.first(where: { $0.name == rawValue }) else {
      preconditionFailure("\(rawValue) has no credentials")
    }
    return component.user
  }

  var kind: ProcessList.Kind {
    switch self {
    case .scheduler: .scheduler
    case .controllerManager: .controllerManager
    case .cloudControllerManager: .cloudControllerManager
    }
  }

  var instances: [String] {
    switch self {
    case .scheduler: ["scheduler-1", "scheduler-2"]
    case .controllerManager: ["controllers-1", "controllers-2"]
    case .cloudControllerManager: ["cloud-1", "cloud-2"]
    }
  }
}
