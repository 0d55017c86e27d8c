package import ControllerRuntime
package import HostNetworking
internal import KubeObject
package import KubeTypes
internal import PlantedBugs

/// What the Nodes say of each other, and the verdicts that follow from pings alone.
package struct Neighborhood: Sendable {
  struct Entry: Sendable {
    var resourceVersion: String
    var report: NeighborReport?
    var silence: NodeSilence?
    /// Its Lease has expired. It leaves the ring, so that its neighbors get live ones.
    var isUnreachable: Bool
    var isExempt: Bool

    init(_ node: Node) {
      (resourceVersion, silence) = (node.resourceVersion, node.silence)
      report = node.neighborReport
      isUnreachable = node.isUnreachable
      isExempt = node.annotations[Neighborhood.watchedAnnotation] == "false"
    }

    var isMember: Bool { report != nil && !isUnreachable && !isExempt }
  }

  /// With the value `false`, an administrator leaves a Node to its Lease alone.
  package static let watchedAnnotation = "tern.dev/watched"
  /// Each absent node takes sockets of those that ping it, and the Nodes of dead machines can pile up.
  private static let maxAbsentPerMember = 16

  private(set) var nodes: [String: Entry] = [:]
  package private(set) var ring = NeighborRing()
  /// The members whose reports are not empty.
  private var reporters: Set<String> = []
  /// The nodes that have the label, apart from the unreachable ones. Those keep it, or their endpoints would be ready
  /// again until their pods are marked.
  private(set) var labeled: Set<String> = []
  /// The nodes that are lost and unreachable. Their pods may yet be evicted early, so they are still pinged.
  private(set) var absent: Set<String> = []

  package init(_ nodes: [Node] = []) {
    for node in nodes { set(Entry(node), for: node.name) }
  }

  /// Takes an update of a watch of all Nodes, and returns whether the ring or `absent` may have changed.
  @discardableResult
  package mutating func apply(_ update: WatchUpdate) -> Bool {
    let before = (ring.count, absent.count)
    switch update {
    case .replace(let objects, _):
      self = Neighborhood()
      for object in objects { apply(.put(object)) }
      return true
    case .put(let object): set(Entry(Node(object)), for: Node(object).name)
    case .remove(let object): set(nil, for: Node(object).name)
    case .bookmark, .synchronized, .connected, .disconnected: break
    }
    return (ring.count, absent.count) != before
  }

  private mutating func set(_ entry: Entry?, for name: String) {
    nodes[name] = entry
    ring.set(name, isMember: entry?.isMember == true)
    reporters.remove(name)
    labeled.remove(name)
    absent.remove(name)
    guard let entry else { return }
    if entry.isMember, entry.report != NeighborReport() { reporters.insert(name) }
    if entry.silence != nil, !entry.isUnreachable { labeled.insert(name) }
    if entry.silence == .lost, entry.isUnreachable, !entry.isExempt { absent.insert(name) }
  }

  /// The absent nodes that this member pings.
  func absent(beside member: String) -> [String] {
    let names: [String] = absent.sorted().filter { ring.members(around: $0).contains(member) }
    return Array(names.prefix(Self.maxAbsentPerMember))
  }

  /// Whether a responsive member would report the return of this node. Otherwise its label may be outdated.
  package func isPinged(absent name: String) -> Bool {
    ring.members(around: name).contains { nodes[$0]?.silence == nil && absent(beside: $0).contains(name) }
  }

  /// The absent nodes that respond again. One report is enough, because it only gives them upstream's times.
  var returned: Set<String> {
    absent.filter { name in ring.members(around: name).contains { finding(of: $0, on: name) == .heard } }
  }

  /// The members that are to be avoided or are lost.
  ///
  /// A node is a *suspect* if two neighbors call it silent and it has refuted neither (SWIM; Das et al., 2002). The word
  /// of a suspect does not count, since it may be the one that is cut off (Lifeguard; Dadgar et al., 2018). Suppose that
  /// a firewall parts a and b from c, d and e, and all still reach the API. Then all five are suspects, and nothing
  /// changes. If a and b lose power instead, only they are suspects, and the other three agree on them.
  ///
  /// If half of the members are in doubt, there is no verdict: the cause is likelier in the network, and the rest may
  /// not bear the load. Only a node that was lost before stays so.
  package var verdicts: [String: NodeSilence] {
    let needed = PlantedControllerBug.believesOneNeighbor.isPlanted ? 1 : 2
    var accusers: [String: Set<String>] = [:]
    for reporter in reporters {
      for name in ring.neighbors(of: reporter)
      where nodes[reporter]?.report?.callsSilent(name) == true && finding(of: name, on: reporter) != .heard {
        accusers[name, default: []].insert(reporter)
      }
    }
    let suspects = Set(accusers.filter { $0.value.count >= needed }.keys)
    let doubted = membersInDoubt(accusers: accusers, suspects: suspects).count
    let isMassSilence = doubted * 2 >= ring.count && !PlantedControllerBug.ignoresMassSilence.isPlanted
    var verdicts: [String: NodeSilence] = [:]
    for name in suspects where !isMassSilence || nodes[name]?.silence == .lost {
      let trusted = ring.neighbors(of: name).filter { !suspects.contains($0) }
      let witnesses = trusted.filter(accusers[name, default: []].contains)
      guard witnesses.count >= needed else { continue }
      // The cut also breaks the connections of nodes that still reach it, so it needs a majority.
      let votes = witnesses.count { finding(of: $0, on: name) == .lost }
      verdicts[name] = votes >= needed && votes * 2 > trusted.count ? .lost : .avoided
    }
    return verdicts
  }

  /// Of many silent nodes in a row, only the two at either end have a live neighbor. So after two in a row, all count up
  /// to the next node that reports, as the live one at the other end must. A second node has to confirm one of the ends.
  private func membersInDoubt(accusers: [String: Set<String>], suspects: Set<String>) -> Set<String> {
    var doubted = suspects.union(accusers.filter { !$0.value.isSubset(of: suspects) }.keys)
    for reporter in reporters.subtracting(suspects) {
      let following = ring.members(after: reporter)
      guard let first = following.first,
        following.prefix(2).allSatisfy({ accusers[$0]?.contains(reporter) == true })
      else { continue }
      let rest = Array(following.dropFirst(2).prefix { !reporters.contains($0) })
      let isConfirmed =
        rest.last.flatMap { accusers[$0] }?.subtracting(suspects).contains { $0 != reporter } == true
      if isConfirmed || suspects.contains(first) { doubted.formUnion(rest) }
    }
    return doubted
  }

  /// Whether no other node is labeled or reported, and this member refutes no report.
  func isOnlyConcern(_ name: String) -> Bool {
    guard labeled == [name], nodes[name]?.isMember == true else { return false }
    return reporters.allSatisfy { reporter in
      let findings = nodes[reporter]?.report?.findings ?? [:]
      return findings.allSatisfy { reporter == name ? $0.value != .heard : $0.key == name }
    }
  }

  func finding(of reporter: String, on name: String) -> NeighborReport.Finding? {
    nodes[reporter]?.report?.findings[name]
  }
}
