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

  /// A class, because a copy of a strategy counts a reference for each of its closures.
  final class Entry: Sendable {
    fileprivate let kind: GroupKind
    let strategy: Strategy

    fileprivate init(_ kind: GroupKind, _ strategy: Strategy) {
      self.kind = kind
      self.strategy = strategy
    }
  }

  /// A write looks its strategy up five times, which is too often to hash both names.
  private static let byKind = Array(Dictionary(grouping: strategies.map(Entry.init), by: \.kind.kind).values)
  private static let kinds = NameIndex(byKind.map { $0[0].kind.kind })
  private static let plain = Entry(GroupKind(group: "", kind: ""), .plain)

  static subscript(_ kind: GroupKind) -> Entry {
    guard let place = kinds[kind.kind] else { return plain }
    return byKind[place].first { $0.kind.group == kind.group } ?? plain
  }

  static subscript(_ kind: GroupVersionKind) -> Entry { self[GroupKind(group: kind.group, kind: kind.kind)] }
}

extension Strategy {
  /// Returns the strategy of a kind, which all its versions share.
  package static func of(_ kind: GroupKind) -> Strategy { StrategyTable[kind].strategy }

  package static func of(_ kind: GroupVersionKind) -> Strategy { StrategyTable[kind].strategy }
}
