internal import CustomResources
package import KubeSchema
package import ValidationCore
internal import WorkloadStrategies

/// The strategies of all built-in kinds, merged from the tables of the API groups.
enum StrategyTable {
  static let strategies: [GroupKind: Strategy] = {
    let tables = [
      PodStrategy.table, AppsStrategies.table, BatchStrategies.table,
      CoreConfigStrategies.table, ServiceStrategy.table, NodeStrategy.table,
      VolumeStrategies.table, ResourceClaimStrategies.table,
      NetworkingStrategies.table, DiscoveryStrategies.table,
      RBACStrategies.table, AuthReviewStrategies.table, CertificateStrategies.table,
      AutoscalingStrategies.table, PolicyStrategies.table,
      CoordinationStrategies.table, SchedulingStrategies.table,
      RegistrationStrategies.table, CRDStrategy.table, FlowControlStrategies.table,
      StorageVersionStrategy.table,
    ]
    var all: [GroupKind: Strategy] = [:]
    for table in tables { all.merge(table) { first, _ in first } }
    return all
  }()

  /// A write looks its strategy up five times, which is too often to hash both names.
  private static let byKind = Array(Dictionary(grouping: strategies, by: \.key.kind).values)
  private static let kinds = NameIndex(byKind.map { $0[0].key.kind })

  static subscript(_ kind: GroupKind) -> Strategy? {
    guard let place = kinds[kind.kind] else { return nil }
    let entries = byKind[place]
    return entries.indices.first { entries[$0].key.group == kind.group }.map { entries[$0].value }
  }
}

extension Strategy {
  /// Returns the strategy of a kind, which all its versions share.
  package static func of(_ kind: GroupKind) -> Strategy { StrategyTable[kind] ?? .plain }

  package static func of(_ kind: GroupVersionKind) -> Strategy {
    of(GroupKind(group: kind.group, kind: kind.kind))
  }
}
