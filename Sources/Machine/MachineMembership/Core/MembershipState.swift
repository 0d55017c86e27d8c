package import MachineState

/// Whether a machine still belongs to the cluster that its files name.
///
/// | State      | Evidence | What the machine does |
/// |------------|----------|-----------------------|
/// | Member     | None of the below, also if no other master responds | It runs its roles, and keeps asking |
/// | Superseded | Another master serves a later recovery of this cluster | It stops its roles |
/// | Removed    | A linearizable read of the members lacks this master | It stops its roles |
/// | Clone      | Another machine has this one's name and configured address | It stops its roles |
///
/// `MasterSurvey` decides, and has an example. `Exclusion` records the last three states, so that they outlast a reboot.
package enum MembershipState: Equatable, Sendable {
  case member
  /// The cluster was recovered or restored without this master, and goes on with these settings.
  case superseded(ClusterSettings)
  case removed(ClusterSettings)
  /// See `Machine.isClone`. A node can be one too.
  case clone

  /// Why this machine must not serve, as a clause. Nil for a member.
  package var problem: String? {
    switch self {
    case .member: nil
    case .superseded(let settings):
      "the cluster was recovered without this master, and goes on with "
        + settings.masters.map(\.name).joined(separator: ", ")
    case .removed: "this master has been removed from its cluster"
    case .clone:
      "this machine is a clone of another, which was found under the same name at the configured address"
    }
  }

  package func remedy(asArbiter isArbiter: Bool) -> String {
    let (flag, copy) = isArbiter ? ("--arbiter", "snapshot") : ("--master", "backup")
    let join = "Then join it with the command that `tern token create \(flag)` prints on a master."
    return switch self {
    case .member: ""
    case .superseded:
      "Run `tern reset`, which first saves a \(copy) of this machine's data, with any writes that the cluster "
        + "lacks. " + join
    case .removed: "Run `tern reset`. " + join
    case .clone:
      "Run `tern reset` here, which leaves the original and the cluster alone. Give this machine a host name of "
        + "its own before it joins. If the original is lost, see `tern doctor` first."
    }
  }
}
