import KubeObject
import MachineState

@testable import MachineMembership

extension MembershipView {
  /// The masters a, b and c, which all work.
  static let sample = MembershipView(
    members: ["a", "b", "c"].map { Member(id: 0, name: $0) },
    settings: ClusterSettings(
      name: "x",
      masters: ["a", "b", "c"].enumerated().map { .init(name: $1, address: IPAddress("10.0.0.1\($0)")!) }))
}
