internal import KubeObject
internal import NFTables

/// Knows what the tables hold, and turns what they should hold into an update.
struct PolicyRuleset: Sendable {
  /// An attachment with its profile for each direction in which it is isolated.
  typealias Placement = (attachment: PodAttachment, profiles: [Direction: Profile])

  let tables: PolicyTables
  private var chains: [Profile: String] = [:]
  private var chainsMade = 0
  private var groups: Set<PeerIndex.GroupID> = []
  /// Without the members of groups.
  private var filterElements: Set<SetElement> = []
  private var guardianElements: Set<SetElement> = []

  init(_ tables: PolicyTables) { self.tables = tables }

  /// Each of `profiles` gets its chain even without a placement, so that a pod that is starting needs only elements.
  /// `ids` has the selectors of all profiles.
  mutating func place(
    _ placements: [Placement], profiles: [Profile], ids: [PeerSelector: PeerIndex.GroupID],
    into update: inout PolicyUpdate
  ) {
    let families = tables.families
    for (selector, id) in ids.sorted(by: { $0.value < $1.value }) where !groups.contains(id) {
      let port = selector.port == nil ? "" : " . inet_service"
      update.newSets += families.map { "set \($0.peers(id)) { type \($0.addressType)\(port); }" }
    }
    let oldGroups = exchange(&groups, with: Set(ids.values))
    update.unusedSets = oldGroups.subtracting(groups).sorted().flatMap { id in families.map { $0.peers(id) } }

    var oldChains = exchange(&chains, with: [:])
    for profile in profiles + placements.flatMap(\.profiles.values) where chains[profile] == nil {
      let name = oldChains.removeValue(forKey: profile) ?? addChain(profile, ids, to: &update)
      chains[profile] = name
    }
    update.unusedChains = oldChains.values.sorted()

    var (filter, guardian) = (Set<SetElement>(), Set<SetElement>())
    for (attachment, profiles) in placements {
      let port = SetElement.Field.interface(attachment.port)
      guardian.insert(SetElement(set: PolicyTables.ports, key: [port]))
      if profiles[.ingress] == nil { guardian.insert(SetElement(set: PolicyTables.openPorts, key: [port])) }
      let names = profiles.compactMapValues { chains[$0] }
      for address in attachment.addresses {
        let (family, field) = (address.family, SetElement.Field.address(address))
        guardian.insert(SetElement(set: family.bindings, key: [port, field]))
        filter.insert(SetElement(set: family.hairpins, key: [field, field]))
        for (direction, name) in names {
          filter.insert(SetElement(set: family.profiles(direction), key: [field], value: .jump(name)))
        }
      }
    }
    update.filter = Self.change(&filterElements, to: filter)
    update.guardian = Self.change(&guardianElements, to: guardian)
  }

  /// Follows `place`.
  func add(_ changes: [PeerIndex.Change], to update: inout PolicyUpdate) {
    let families = tables.families
    for change in changes where families.contains(change.member.address.family) {
      let (address, port) = (change.member.address, change.member.port)
      let element = SetElement(
        set: address.family.peers(change.group), key: [.address(address)] + (port.map { [.port($0)] } ?? []))
      if change.isAdded { update.filter.added.append(element) } else { update.filter.removed.append(element) }
    }
  }

  private static func change(_ elements: inout Set<SetElement>, to new: Set<SetElement>)
    -> PolicyUpdate.Elements
  {
    let old = exchange(&elements, with: new)
    return PolicyUpdate.Elements(removed: Array(old.subtracting(new)), added: Array(new.subtracting(old)))
  }

  private mutating func addChain(
    _ profile: Profile, _ ids: [PeerSelector: PeerIndex.GroupID], to update: inout PolicyUpdate
  ) -> String {
    chainsMade += 1
    let direction = profile.direction
    // Each chain has its own rate, so that one pod's drops do not crowd out another's.
    let records = tables.families.map { family in
      let ip = family.header
      let key = "\(ip) \(direction.podField) . \(ip) \(direction.peerField) . meta l4proto . th dport"
      return "meta nfproto \(family.suffix) ct state new meta l4proto { tcp, udp, sctp } "
        + "limit rate 2/second add @\(family.drops(direction)) { \(key) }"
    }
    let rules = profile.allowances.map { Self.rule($0, direction, ids) } + records + ["drop"]
    let name = "\(direction.rawValue)-\(chainsMade)"
    update.newChains.append(Chain(name: name, rules: rules))
    return name
  }

  /// Nothing in a rule is a user's text.
  private static func rule(
    _ allowance: Allowance, _ direction: Direction, _ ids: [PeerSelector: PeerIndex.GroupID]
  )
    -> String
  {
    let family = allowance.family
    let peer = "\(allowance.isBeforeTranslation ? "ct original " : "")\(family.header) \(direction.peerField)"
    var matches = ["meta nfproto \(family.suffix)"]
    if let transport = allowance.transport, let ports = allowance.ports {
      let field = allowance.isBeforeTranslation ? "ct original proto-dst" : "\(transport.name) dport"
      matches += ["meta l4proto \(transport.name)", "\(field) \(ports.literal { "\($0)" })"]
    }
    if let addresses = allowance.addresses {
      matches.append("\(peer) \(addresses.literal { IPAddress(family, $0).text })")
    }
    if let endpoints = allowance.endpoints {
      matches.append(
        "\(family.header) \(direction.peerField) \(endpoints.literal { IPAddress(family, $0).text })")
    }
    if let selector = allowance.peers {
      guard let id = ids[selector] else { preconditionFailure("a profile's selector has no group") }
      let port = selector.port.map { " . \($0.transport.name) dport" } ?? ""
      matches.append("\(peer)\(port) @\(family.peers(id))")
    }
    return matches.joined(separator: " ") + " return"
  }
}
