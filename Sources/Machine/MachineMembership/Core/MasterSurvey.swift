package import KubeClient
package import MachineState
internal import MemberHealth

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
  /// An API server that has served a linearizable read, although no member has.
  package var serverWithQuorum: ServerAddress?
  /// For each master whose member is silent, by name: which of its other servers has responded.
  var otherSigns: [String: String] = [:]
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
    guard quorumWitness != nil, !isJoining,
      !view.members.contains(where: { $0.name == own.name || $0.name.isEmpty })
    else { return .member }
    return .removed(view.settings)
  }

  package var view: MembershipView { MembershipView(probes, copy: settings) }

  /// A master that has this cluster's data, and has served a linearizable read.
  package var quorumWitness: String? {
    holders.map(\.name).first { name in probes.contains { $0.master.name == name && $0.hasQuorum } }
  }

  /// Takes in what a member at an unknown address has said. It is a successor only if it is a missing master, and has
  /// given up this one. A trial restore has a later `recovery` too, and must stop nobody.
  ///
  /// `original` is what `original(of:)` has said afterwards. If it still serves the old data, a copy of it was recovered.
  mutating func add(stranger probe: MemberProbe, original: MemberProbe? = nil) {
    let isMissing = missing.contains(probe.master.name)
    guard let claim = claim(of: probe) else {
      if isMissing, probe.mayBelong(to: settings) { moved.append(probe.master) }
      return
    }
    if let served = original?.content?.settings, served.name == settings.name,
      served.recovery == settings.recovery
    {
      rehearsals.insert(claim.recovery)
    } else if isMissing {
      probes.append(probe)
    }
  }

  /// The master, at its known address, on which a stranger claims that this cluster was recovered.
  func original(of stranger: MemberProbe) -> ClusterSettings.Master? {
    // A recovered cluster lists its survivor first.
    let survivor = claim(of: stranger)?.masters.first?.name
    return settings.masters.first { $0.name == survivor }
  }

  /// The stranger's settings, if they are of a recovery of this cluster that is not known to be a rehearsal.
  private func claim(of stranger: MemberProbe) -> ClusterSettings? {
    guard let claimed = stranger.content?.settings, claimed.predecessors.contains(settings.recovery),
      !rehearsals.contains(claimed.recovery)
    else { return nil }
    return claimed
  }

  /// The other masters that do not serve at their known addresses.
  var missing: [String] { probes.filter { $0.content == nil }.map(\.master.name).filter { $0 != own.name } }

  /// The other masters whose members do not serve this one. A machine that is up may have been installed anew.
  package var down: [String] {
    probes.filter { $0.isSilent || $0.isStopped }.map(\.master.name).filter { $0 != own.name }
  }

  /// Those of `down` that are not silent in all channels, each with a clause that says so.
  package var signsOfLife: [(name: String, sign: String)] {
    let up = view.members.filter(\.isUp).map(\.label)
    return down.compactMap { name in
      // A member that is starting serves no read, and may have the newest data all the same.
      if let readiness = probes.first(where: { $0.master.name == name })?.readiness, !readiness.isReady {
        return (name, "its member responds, and is not ready (\(readiness.summary))")
      }
      return (up.contains(name) ? "its member is up" : otherSigns[name]).map { (name, $0) }
    }
  }

  /// The other members that run and refuse this master. They may have the data and a quorum.
  package var refusals: [(name: String, reason: String)] {
    probes.compactMap { probe in
      guard probe.master != own, case .refusing(let reason) = probe.state else { return nil }
      return (probe.master.name, reason)
    }
  }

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

  private var contents: [(name: String, content: MemberProbe.Content)] {
    probes.compactMap { probe in probe.content.map { (probe.master.name, $0) } }
      .filter { $0.content.settings.name == settings.name }
  }
}
