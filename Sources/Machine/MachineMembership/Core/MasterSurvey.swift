package import MachineState

/// What a master has learned of its cluster without relying on a quorum.
///
/// A recovery gives the store a new cluster ID, so the old members cannot join it. But two old masters of three are
/// still a quorum of the old store. So each recovery also raises `ClusterSettings.recovery`, and a master that finds a
/// higher value at another's address takes itself out of service. For example, `a` is recovered while `b` and `c` are
/// off. When `b` boots, it asks `a` and `c`, learns of the recovery from `a`, and starts no role. If it cannot reach
/// `a`, it cannot tell a recovery from a failure of `a`, so it starts, and keeps asking. Since `a` may have moved, it
/// then also asks whoever is on its link.
package struct MasterSurvey: Sendable {
  package var own: ClusterSettings.Master
  /// This master's copy.
  package var settings: ClusterSettings
  package var probes: [MemberProbe]
  /// Members of this cluster that were found on the link, at addresses that the settings lack.
  package var moved: [ClusterSettings.Master] = []
  /// Whether a link of this machine has `own.address`.
  package var hasAddress = true
  package var isClone = false
  /// A master that is joining is no member yet.
  package var isJoining = false
  /// The settings of the cluster that this master has earlier found to go on without it.
  package var exclusion: ClusterSettings?
  /// See `Rehearsals`.
  var rehearsals: Set<Int> = []

  package init(own: ClusterSettings.Master, settings: ClusterSettings, probes: [MemberProbe]) {
    self.own = own
    self.settings = settings
    self.probes = probes
  }

  package var membership: MembershipState {
    if isClone { return .clone }
    if let successor { return .superseded(successor.content.settings) }
    if let exclusion {
      return exclusion.recovery > settings.recovery ? .superseded(exclusion) : .removed(exclusion)
    }
    // A member has no name until it has started.
    let without = holders.first { $0.content.members?.contains { $0 == own.name || $0.isEmpty } == false }
    guard let without, !isJoining else { return .member }
    return .removed(without.content.settings)
  }

  /// Takes in what a member at an unknown address has said. It is a successor only if it is a missing master, and has
  /// given up this one. A trial restore has a later `recovery` too, and must stop nobody.
  package mutating func add(stranger probe: MemberProbe) {
    guard missing.contains(probe.master.name) else { return }
    if let claim = probe.content?.settings, claim.predecessors.contains(settings.recovery) {
      if !isRehearsal(claim) { probes.append(probe) }
    } else if probe.mayBelong(to: settings) {
      moved.append(probe.master)
    }
  }

  /// A recovered cluster lists its survivor first. If that master still serves the old data, a copy of it was recovered.
  func isRehearsal(_ recovered: ClusterSettings) -> Bool {
    rehearsals.contains(recovered.recovery)
      || contents.contains {
        $0.name == recovered.masters.first?.name && $0.content.settings.recovery == settings.recovery
      }
  }

  /// The other masters that do not serve at their known addresses.
  var missing: [String] { probes.filter { $0.content == nil }.map(\.master.name).filter { $0 != own.name } }

  package var ownProbe: MemberProbe? { probes.first { $0.master == own } }

  /// A running master of a later recovery.
  package var successor: (name: String, content: MemberProbe.Content)? {
    contents.first { $0.content.settings.recovery > settings.recovery && $0.name != own.name }
  }

  /// The running members that have this cluster's data, the one with the highest revision first.
  package var holders: [(name: String, content: MemberProbe.Content)] {
    contents.filter { $0.content.settings.recovery >= settings.recovery }
      .sorted { ($1.content.revision, $0.name) < ($0.content.revision, $1.name) }
  }

  package var quorum: Int { settings.quorum }

  private var contents: [(name: String, content: MemberProbe.Content)] {
    probes.compactMap { probe in probe.content.map { (probe.master.name, $0) } }
      .filter { $0.content.settings.name == settings.name }
  }
}
