/// The default plugins of kube-scheduler.
enum Plugin: UInt32, CaseIterable, Sendable {
  case schedulingGates, prioritySort, nodeUnschedulable, nodeName, taintToleration, nodeAffinity, nodePorts
  case nodeResourcesFit, volumeRestrictions, nodeVolumeLimits, volumeBinding, volumeZone, podTopologySpread
  case interPodAffinity, dynamicResources, defaultPreemption, nodeResourcesBalancedAllocation, imageLocality
  case defaultBinder, nodeDeclaredFeatures

  /// The name in a configuration file, such as `NodeResourcesFit`.
  var name: String {
    let name = String(describing: self)
    return name.prefix(1).uppercased() + name.dropFirst()
  }

  var defaultWeight: Int {
    switch self {
    case .taintToleration: 3
    case .nodeAffinity, .podTopologySpread, .interPodAffinity, .dynamicResources: 2
    default: 1
    }
  }

  /// The extension points at which the plugin can be enabled.
  var points: [ExtensionPoint] {
    switch self {
    case .schedulingGates: [.preEnqueue]
    case .prioritySort: [.queueSort]
    case .nodeUnschedulable, .nodeName: [.filter]
    case .taintToleration: [.filter, .preScore, .score]
    case .nodeAffinity, .nodeResourcesFit, .podTopologySpread, .interPodAffinity:
      [.preFilter, .filter, .preScore, .score]
    case .nodePorts, .volumeRestrictions, .nodeVolumeLimits, .volumeZone, .nodeDeclaredFeatures:
      [.preFilter, .filter]
    case .volumeBinding: [.preFilter, .filter, .preScore, .score, .reserve, .preBind]
    case .dynamicResources: [.preEnqueue, .preFilter, .filter, .postFilter, .score, .reserve, .preBind]
    case .defaultPreemption: [.preEnqueue, .postFilter]
    case .nodeResourcesBalancedAllocation: [.preScore, .score]
    case .imageLocality: [.score]
    case .defaultBinder: [.bind]
    }
  }
}

enum ExtensionPoint: String, CaseIterable, Sendable {
  case preEnqueue, queueSort, preFilter, filter, postFilter, preScore, score, reserve, permit, preBind, bind
  case postBind, multiPoint
}

/// A set of plugins that is cheap to ask for each node.
struct PluginSet: Equatable, Sendable {
  private let bits: UInt32

  init(_ plugins: some Sequence<Plugin>) { bits = plugins.reduce(0) { $0 | 1 << $1.rawValue } }

  func contains(_ plugin: Plugin) -> Bool { bits & 1 << plugin.rawValue != 0 }
}
