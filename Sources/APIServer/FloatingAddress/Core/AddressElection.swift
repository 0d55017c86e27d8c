import Bytes
import FailureDetection
import KubeObject

/// Decides when one of several balancers holds their floating address.
///
/// One key of the store names the holder, and changes only by compare-and-swap. Standbys ping the holder, and swap
/// the key when `HolderWatch` says so. The holder reads the key twice a second, and each read that still names it
/// lets it hold the address for `lease` from the moment of the request. So at rest nothing is written, and the lease
/// does not delay a takeover: it only limits how long a replaced holder can be unaware.
///
/// Without the store a balancer holds the address *provisionally*, for as long as `LinkWatch` finds the link clear.
/// Clients then get the API servers' errors in place of timeouts.
///
/// | State       | Condition               | What follows |
/// |-------------|-------------------------|--------------|
/// | Standby     | No `tenure`             | Holding when a response names it. Provisional without the store, on a clear link |
/// | Holding     | A `tenure`              | Standby when the record names another. Without the store, provisional or suspended |
/// | Provisional | `tenure.isProvisional`  | Holding when a response names it. Standby when it hears a rival. Else suspended |
/// | Suspended   | `suspendedUntil != nil` | Its connections wait. They are reset unless it gets the address back in time |
/// | Stopping    | `stoppingSince != nil`  | It exits once the address is handed over. Each other state can stop |
///
/// For example, a holds the address and is cut off after a read that it requested at 10 s. It hears no neighbor, so it
/// is suspended at 13 s. The standbys b and c both find it silent and request the swap, and the store accepts that of b.
/// b announces the address and resets a's clients. When a returns, it reads b's record, and becomes a standby.
///
/// So `lease` after a swap, no former holder has the address, unless it holds it provisionally. That rule spans
/// machines. The invariants of one balancer are asserted after each input:
/// - it holds the address only provisionally, unless its record names it;
/// - it watches a holder exactly while it has a record that does not name it;
/// - it is never both holding and suspended;
/// - its peers fit into a status, and do not include itself.
struct AddressElection: Sendable {
  private struct Tenure {
    var since: Duration
    var until: Duration
    var isProvisional: Bool
    var announcements = 0
    var lastAnnouncedAt = Duration.zero
    /// When the neighbors may last have learned another hardware address. A later read triggers an announcement.
    var contestedAt: Duration?
  }

  static let lease = Duration.seconds(3)
  private static let provisionalLease = Duration.seconds(2)
  private static let handoverTime = Duration.seconds(1)
  /// When a new holder announces the address. It goes on until the former holder's kernel can no longer
  /// respond for it.
  private static let announcementTimes = [0, 50, 150, 400, 1000, 2000, 3000, 4000, 5000].map {
    Duration.milliseconds($0)
  }
  private static let announcementInterval = Duration.seconds(10)
  /// The time between reads or swaps that are urgent or have had no response.
  private static let retryInterval = Duration.milliseconds(100)

  private let own: IPAddress
  private let bounds: FailureDetector.Bounds
  private var random: SplitMix64
  private(set) var record: AddressRecord?
  private var recordReceivedAt = Duration.zero
  /// When the last successful read was requested, or the process started.
  private var confirmedAt: Duration
  private var lastReadAt: Duration
  private var nextReadAt: Duration
  private var tenure: Tenure?
  /// Set after a tenure has expired, until its connections are reset. If the store was only slow, they go on.
  private var suspendedUntil: Duration?
  /// Set while the record names another balancer, or none.
  private var watch: HolderWatch?
  /// Set while the store is in doubt, or the tenure provisional.
  private var link: LinkWatch?
  /// How long the link must be clear. It is random, so that two balancers do not collide again and again.
  private var provisionalDelay = Duration.zero
  private var vacancy: (since: Duration, lastSwapAt: Duration?, claim: Claim)?
  private var hasReadyServer = false
  private var stoppingSince: Duration?
  private var lastClaimedAt: Duration?
  private var lastConflictAt: Duration?
  /// When each other balancer was last heard, or nil for one that only others have named.
  private var peers: [IPAddress: Duration?] = [:]
  private var lastTickAt: Duration
  private var outputs: [Output] = []

  init(own: IPAddress, bounds: FailureDetector.Bounds, seed: UInt64, at now: Duration) {
    self.own = own
    self.bounds = bounds
    random = SplitMix64(seed: seed)
    (confirmedAt, lastReadAt, nextReadAt, lastTickAt) = (now, now, now, now)
  }

  var isHolding: Bool { tenure != nil }

  /// When `.tick` is due. A standby's reads wait for its next ping, which saves a wakeup.
  var deadline: Duration {
    if let watch { return min(watch.deadline, tenure?.until ?? watch.deadline) }
    let poll = lastTickAt + .milliseconds(link == nil ? 500 : 100)
    return [nextReadAt, tenure?.until, nextAnnouncementAt].reduce(poll) { min($0, $1 ?? $0) }
  }

  /// The balancers that have been heard within the last second.
  func standbys(at now: Duration) -> [IPAddress] {
    peers.filter { _, heardAt in heardAt.map { now - $0 < .seconds(1) } ?? false }.keys.sorted()
  }

  mutating func handle(_ input: Input, at now: Duration) -> [Output] {
    if let tenure, now >= tenure.until { expire(at: now) }
    if let suspendedUntil, now >= suspendedUntil { resetSuspended() }
    switch input {
    case .tick: lastTickAt = now
    case .record(let record, let askedAt): receive(record, askedAt: askedAt, at: now)
    case .status(let status, let peer): receive(status, from: peer, at: now)
    case .neighborResponded: link?.neighborResponded()
    case .addressClaimed: addressClaimed(at: now)
    case .portRefused: watch?.portRefused()
    case .servers(let isAnyReady): hasReadyServer = isAnyReady
    case .stop: stop(at: now)
    }
    if stoppingSince == nil {
      watchHolder(at: now)
      watchLink(at: now)
      if let due = nextAnnouncementAt, now >= due { announce(at: now) }
    } else if tenure == nil {
      outputs.append(.exit)
    }
    if now >= nextReadAt {
      // The next one goes to another member, unless this one has a response by then.
      (lastReadAt, nextReadAt) = (now, now + .milliseconds(250))
      outputs.append(.read)
    }
    checkInvariants()
    return exchange(&outputs, with: [])
  }

  private func checkInvariants() {
    assert(tenure?.isProvisional != false || record?.holder == own, "the record does not name the holder")
    assert((watch != nil) == (record != nil && record?.holder != own), "the watch does not follow the record")
    assert(tenure == nil || suspendedUntil == nil, "a holder is suspended")
    assert(peers.count <= BalancerStatus.maxPeers && peers[own] == nil, "the list of peers is invalid")
  }

  // MARK: The store

  private mutating func receive(_ new: AddressRecord, askedAt: Duration, at now: Duration) {
    // Responses overtake each other. But a lower revision from a later request means that the store was restored.
    if let record, new.revision < record.revision, askedAt <= recordReceivedAt { return }
    confirmedAt = max(confirmedAt, askedAt)
    // What is left of the lease must outlast a pause that the standbys tolerate.
    if askedAt >= lastReadAt { nextReadAt = askedAt + .milliseconds(new.holder == own ? 500 : 2000) }
    if new != record { adopt(new, at: now) }
    watch?.heardWitness(at: now)
    if hasReadyServer { watch?.provedFit(at: now) }
    guard new.holder == own, stoppingSince == nil, now < askedAt + Self.lease else { return }
    guard let held = tenure else {
      // A response that was delayed says nothing about a claim that was heard meanwhile.
      guard lastClaimedAt.map({ $0 <= askedAt }) ?? true else { return hurryRead() }
      return take(vacancy.take()?.claim ?? .recorded, until: askedAt + Self.lease, at: now)
    }
    extend(until: askedAt + Self.lease, isProvisional: false)
    let isContested = held.contestedAt.map { $0 <= askedAt } ?? false
    if held.isProvisional || isContested || now >= held.lastAnnouncedAt + Self.announcementInterval {
      announce(at: now)
      if !isContested { outputs.append(.probe(includingNeighbors: false)) }
      tenure?.contestedAt = isContested ? nil : held.contestedAt
    }
    if tenure?.contestedAt != nil { hurryRead() }
  }

  private mutating func adopt(_ new: AddressRecord, at now: Duration) {
    (record, recordReceivedAt) = (new, now)
    watch = new.holder == own ? nil : HolderWatch(holder: new.holder, bounds: bounds, at: now)
    guard new.holder != own else { return }
    vacancy = nil
    resetSuspended()
    if tenure?.isProvisional == false { release(.replaced(by: new.holder)) }
    guard let holder = new.holder else { return }
    remember(holder, heardAt: nil)
    // The new holder may know fewer of the former one's clients than this standby does.
    outputs += [.resetClients, .report(.standingBy(holder: holder))]
  }

  private mutating func hurryRead() { nextReadAt = min(nextReadAt, lastReadAt + Self.retryInterval) }

  /// Whether several reads in a row are overdue.
  private func doubtsStore(at now: Duration) -> Bool {
    now - confirmedAt >= .milliseconds(tenure == nil ? 2500 : 1500)
  }

  // MARK: The other balancers

  private mutating func receive(_ status: BalancerStatus, from peer: IPAddress, at now: Duration) {
    guard peer != own else { return }
    // It may have responded for the address while it was away.
    if tenure != nil, peers[peer]?.map({ now - $0 >= .seconds(1) }) ?? true { contest(at: now) }
    remember(peer, heardAt: now)
    for other in status.peers where other != own { remember(other, heardAt: nil) }
    let isCurrent = status.revision == record?.revision
    if status.revision > record?.revision ?? 0 { hurryRead() }
    if peer == watch?.holder {
      watch?.heardHolder(isCurrent ? status.condition : .notServing, at: now)
    } else {
      watch?.heardWitness(heardHolderAt: isCurrent ? status.holderSilence.map { now - $0 } : nil, at: now)
    }
    if status.isRequest { outputs.append(.send(ownStatus(isRequest: false, at: now), to: peer)) }
  }

  private mutating func remember(_ peer: IPAddress, heardAt: Duration?) {
    guard heardAt != nil || peers[peer] == nil else { return }
    if peers[peer] == nil, peers.count >= BalancerStatus.maxPeers {
      let oldest = peers.min { ($0.value ?? .zero, $0.key) < ($1.value ?? .zero, $1.key) }
      guard heardAt != nil, let oldest else { return }
      peers[oldest.key] = nil
    }
    peers.updateValue(heardAt, forKey: peer)
  }

  private func ownStatus(isRequest: Bool, at now: Duration) -> BalancerStatus {
    // Clients need an API server, and not the store.
    let isServing = tenure != nil && hasReadyServer
    return BalancerStatus(
      isRequest: isRequest, revision: record?.revision ?? 0,
      condition: stoppingSince != nil ? .leaving : isServing ? .serving : .notServing,
      holderSilence: watch?.lastHeardAt.map { now - $0 }, peers: isRequest ? [] : standbys(at: now))
  }

  private mutating func tell(_ recipients: some Sequence<IPAddress>, isRequest: Bool, at now: Duration) {
    let status = ownStatus(isRequest: isRequest, at: now)
    outputs += recipients.sorted().map { .send(status, to: $0) }
  }

  private mutating func watchHolder(at now: Duration) {
    guard let actions = watch?.advance(to: now), let watch, let record else { return }
    if actions.pingsHolder, let holder = watch.holder { tell([holder], isRequest: true, at: now) }
    if actions.seeksWitness { tell(peers.keys.filter { $0 != watch.holder }, isRequest: true, at: now) }
    if actions.seeksWitness || (watch.unfitSince != nil && hasReadyServer) { hurryRead() }
    if actions.probes { outputs.append(.probe(includingNeighbors: false)) }
    if actions.checksPort { outputs.append(.checkPort) }
    if watch.isBlocked { reportConflict(at: now) }
    guard now - confirmedAt < .seconds(4),
      let verdict = watch.verdict
    else { return vacancy = nil }
    var current = vacancy ?? (since: now, lastSwapAt: nil, claim: .recorded)
    current.claim = .replacing(watch.holder, verdict)
    // A standby without a ready API server lets the others go first.
    if hasReadyServer || now - current.since >= .seconds(1),
      current.lastSwapAt.map({ now - $0 >= Self.retryInterval }) ?? true
    {
      current.lastSwapAt = now
      outputs.append(.swap(revision: record.revision))
    }
    vacancy = current
  }

  // MARK: The link

  private mutating func watchLink(at now: Duration) {
    // A store that is out of space serves reads and refuses the swap.
    let cannotSwap = vacancy.map { now - $0.since >= .milliseconds(2500) } ?? false
    guard doubtsStore(at: now) || cannotSwap || tenure?.isProvisional == true else { return link = nil }
    if link == nil {
      link = LinkWatch()
      provisionalDelay = Self.provisionalDelay(random.next())
    }
    if link?.advance(to: now, isUrgent: tenure?.isProvisional == false) == true {
      outputs.append(.probe(includingNeighbors: true))
    }
    guard let link, let clear = link.clear else { return }
    let until = clear.upperBound + Self.provisionalLease
    if let tenure {
      if until > tenure.until, link.isClear(for: .milliseconds(400)) {
        extend(until: until, isProvisional: true)
      }
    } else if link.isClear(for: provisionalDelay), watch?.mayReturn != true {
      take(.provisional, until: until, at: now)
    }
  }

  private static func provisionalDelay(_ random: UInt64) -> Duration { .milliseconds(900 + random % 1500) }

  private mutating func addressClaimed(at now: Duration) {
    let previous = exchange(&lastClaimedAt, with: now)
    watch?.addressResponded()
    link?.addressResponded()
    resetSuspended()
    guard let tenure else { return }
    if tenure.isProvisional || doubtsStore(at: now) {
      provisionalDelay = Self.provisionalDelay(random.next())
      return release(.rival)
    }
    contest(at: now)
    // A predecessor's claims end soon, and the store confirms nobody after a successor's.
    if let previous, previous > tenure.since + Self.lease * 2, previous < confirmedAt,
      now - previous < Self.announcementInterval * 2
    {
      reportConflict(at: now)
    }
  }

  private mutating func reportConflict(at now: Duration) {
    guard lastConflictAt.map({ now - $0 >= .seconds(60) }) ?? true else { return }
    lastConflictAt = now
    outputs.append(.report(.conflict))
  }

  // MARK: The tenure

  private mutating func take(_ claim: Claim, until: Duration, at now: Duration) {
    tenure = Tenure(since: now, until: until, isProvisional: claim == .provisional)
    suspendedUntil = nil
    outputs.append(.hold(until: until))
    announce(at: now)
    outputs += [.resetClients, .report(.holding(claim))]
    tell(peers.keys, isRequest: false, at: now)
  }

  private mutating func extend(until: Duration, isProvisional: Bool) {
    guard let held = tenure else { return }
    if held.isProvisional != isProvisional {
      outputs.append(.report(.continuing(isProvisional: isProvisional)))
    }
    tenure?.isProvisional = isProvisional
    guard until > held.until else { return }
    tenure?.until = until
    outputs.append(.hold(until: until))
  }

  private mutating func contest(at now: Duration) {
    if tenure?.contestedAt == nil { tenure?.contestedAt = now }
    hurryRead()
  }

  private var nextAnnouncementAt: Duration? {
    guard let tenure, stoppingSince == nil, tenure.announcements < Self.announcementTimes.count else {
      return nil
    }
    return tenure.since + Self.announcementTimes[tenure.announcements]
  }

  private mutating func announce(at now: Duration) {
    guard let since = tenure?.since else { return }
    tenure?.announcements = Self.announcementTimes.count { since + $0 <= now }
    tenure?.lastAnnouncedAt = now
    outputs.append(.announce)
  }

  private mutating func expire(at now: Duration) {
    guard stoppingSince == nil else { return release(.stopping) }
    (tenure, suspendedUntil) = (nil, now + Self.lease + bounds.cut)
    outputs += [.suspend, .report(.released(.expired))]
  }

  private mutating func resetSuspended() {
    if suspendedUntil.take() != nil { outputs.append(.release) }
  }

  private mutating func release(_ loss: Loss) {
    tenure = nil
    outputs += [.release, .report(.released(loss))]
  }

  /// The holder serves until its successor has announced itself, because a client whose first packet is lost in a gap
  /// waits a second before it repeats it.
  private mutating func stop(at now: Duration) {
    guard stoppingSince == nil else { return }
    stoppingSince = now
    resetSuspended()
    guard let held = tenure else { return }
    guard !held.isProvisional, !standbys(at: now).isEmpty else { return release(.stopping) }
    tenure?.until = min(held.until, now + Self.handoverTime)
    tell(peers.keys, isRequest: false, at: now)
  }
}
