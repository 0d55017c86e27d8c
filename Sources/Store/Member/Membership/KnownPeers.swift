internal import Keyspace
internal import Logging
internal import MemberTable
internal import Raft
internal import Reconfiguration
internal import StoreConfiguration

/// A link to keep, and the URLs to try in turn.
struct LinkPlan: Equatable {
  var slot: MemberSlot
  var targets: [MemberURL]
}

/// What peers have said about themselves, and the links that follow from that and from the member table.
///
/// Invariant: there is a link for every member that this one knows of, at most one for each slot, and none for its own.
struct KnownPeers {
  private struct Link {
    /// Where the peer last said that it can be reached.
    var announcedURLs: [String]
    /// The last refusal that was logged, so that each is logged once.
    var loggedRefusal: String?
  }

  /// All that the plan of links depends on, apart from the configuration, which never changes.
  private struct PlanInputs: Equatable {
    var members: [MemberRecord]
    var guests: [Announcement]
    var announcedURLs: [MemberSlot: [String]]
    var ownSlot: MemberSlot
    var dials: Bool
  }

  /// The last announcement on each open incoming connection.
  private(set) var announcements: [MemberID: Announcement] = [:]
  /// What this member last announced.
  var announced: Announcement?
  /// Members that introduced themselves with a newer member table than this member has.
  private(set) var guests: [Announcement] = []
  /// The process that each peer last connected from.
  private var processes: [MemberID: UInt64] = [:]
  private var links: [MemberSlot: Link] = [:]
  private var planned: (links: [LinkPlan], dials: Bool) = ([], false)
  private var plannedFrom: PlanInputs?

  var isRefused: Bool { links.values.contains { $0.loggedRefusal != nil } }

  /// Returns the highest level that the link's peer understands, if it is known.
  func level(over link: LinkState) -> FeatureLevel? {
    link.speaksVersion4 ? link.peer.flatMap { announcements[$0] }?.level : .v1
  }

  mutating func add(_ guest: Announcement) { guests.append(guest) }

  func hasGuest(upTo index: LogIndex) -> Bool { guests.contains { $0.tableIndex <= index } }

  /// From this index on, the member's own table decides about them.
  mutating func removeGuests(upTo index: LogIndex) { guests.removeAll { $0.tableIndex <= index } }

  mutating func connectionOpened(from hello: Hello, link: LinkState?, _ directory: MemberDirectory)
    -> [ClusterMembership.Output]
  {
    announcements[hello.from] = nil
    let lastProcess = processes.updateValue(hello.process, forKey: hello.from)
    var outputs: [ClusterMembership.Output] = lastProcess == hello.process ? [] : [.peerRestarted(hello.from)]
    guard let link else { return outputs }
    // The peer may have restarted at its new URL, while its last process hangs at the old one.
    let hasMoved =
      lastProcess != nil && lastProcess != hello.process
      && link.target.map(directory.targets(of: hello.from, announced: []).contains) == false
    // The link to the slot's previous directory may be dead without our knowing, since nothing is sent over it that
    // would reveal that.
    if hasMoved || link.peer ?? hello.from != hello.from { outputs.append(.drop(link.slot)) }
    if let introduction = hello.introduction { links[link.slot]?.announcedURLs = introduction.peerURLs }
    return outputs + [.dial(link.slot)]
  }

  mutating func connectionClosed(from peer: MemberID) { announcements[peer] = nil }

  mutating func received(_ announcement: Announcement, from peer: MemberID) {
    announcements[peer] = announcement
    guard let slot = planned.links.first(where: { $0.slot.holds(peer) })?.slot else { return }
    links[slot]?.announcedURLs = announcement.peerURLs
  }

  mutating func linkOpened(_ slot: MemberSlot) { links[slot]?.loggedRefusal = nil }

  /// Returns the line to log, unless the refusal is no news.
  mutating func noteRefusal(_ reason: String, by slot: MemberSlot, _ directory: MemberDirectory) -> LogLine? {
    // An added member refuses everyone until it has learned its ID, and logs its own problems.
    if let record = directory.record(holding: slot.initialID), !record.isInitial, record.incarnation == nil {
      return nil
    }
    guard links[slot]?.loggedRefusal != reason else { return nil }
    links[slot]?.loggedRefusal = reason
    return .error(
      "peer rejected the connection",
      metadata: ["peer": "\(directory.name(of: slot.initialID))", "reason": "\(reason)"])
  }

  /// Returns the links to keep, in the order of their slots, or nil if nothing has changed since the last call.
  mutating func changedLinks(_ directory: MemberDirectory, ownSlot: MemberSlot, dials: Bool) -> [LinkPlan]? {
    let inputs = PlanInputs(
      members: directory.reachable, guests: guests, announcedURLs: links.mapValues(\.announcedURLs),
      ownSlot: ownSlot, dials: dials)
    // Planning parses all URLs. Done at each step of an election, that would add a sixth to a failover.
    guard exchange(&plannedFrom, with: inputs) != inputs else { return nil }
    let known = inputs.members.map { MemberID($0.id) }
    let unlisted = guests.filter { !known.contains(where: $0.slot.sharesSlot) }
    let before = exchange(&links, with: [:])
    let plans = Set(known + unlisted.map(\.slot)).filter { !ownSlot.holds($0) }.sorted().map { id in
      let slot = MemberSlot(initialID: id)
      let link = before[slot] ?? Link(announcedURLs: unlisted.last { $0.slot == id }?.peerURLs ?? [])
      links[slot] = link
      return LinkPlan(slot: slot, targets: directory.targets(of: id, announced: link.announcedURLs))
    }
    return exchange(&planned, with: (plans, dials)) == (plans, dials) ? nil : plans
  }
}

extension Announcement {
  /// What a member says about itself, apart from `caughtUp`.
  init(of identity: DataIdentity, _ view: MemberView, _ settings: MemberSettings) {
    let record = view.known.table.isEmpty ? nil : view.directory.record(holding: identity.memberID)
    // Under etcd's flags the table counts first. After an update it is ahead of the flags, until the next start.
    let listed = settings.configuration.isOnlyInitial ? record?.peerURLs ?? [] : []
    let configured = settings.member.peerURLs.map(\.description)
    self.init(
      level: identity.isAdmitted ? settings.maxLevel : .v1,
      slot: record.map { MemberID($0.id) } ?? identity.slot.initialID,
      peerURLs: listed + configured.filter { !listed.contains($0) },
      tableIndex: record == nil ? 0 : view.known.index)
    if view.hasRunPreviousRelease, record == nil {
      (hasRunPreviousRelease, tableIndex) = (true, view.appliedIndex)
    }
  }
}
