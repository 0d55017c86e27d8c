internal import Bytes
internal import Checkers
internal import Keyspace

/// What a client asks, one request after the other.
///
/// In most runs each written value is unique, which lets the checkers tell every write from every other. The others
/// seek equal writes, which a store could wrongly take for one: all clients share two values, and race to create, swap
/// and rewrite a key with the same bytes.
struct Workload {
  enum Kind: CaseIterable {
    case put, get, list, compareAndPut, compareAndRead, several, bulk, delete, compact, lease

    /// Its share of the requests, before the seed has scaled that.
    var weight: Int {
      switch self {
      case .put: 15
      case .get: 9
      case .lease: 8
      case .list, .compareAndPut: 5
      case .several, .delete: 3
      case .compareAndRead, .bulk, .compact: 1
      }
    }
  }

  private let client: Int
  private let options: SimulationOptions
  private var random: SplitMix64
  private var values = 0
  /// Keys' revisions as last seen, for compares that may well hold.
  private var seen: [[UInt8]: Int64] = [:]
  private var leases: [Int64] = []
  private var granted: Int64 = 0

  init(client: Int, options: SimulationOptions, random: SplitMix64) {
    self.client = client
    self.options = options
    self.random = random
  }

  mutating func next(knownRevision: Int64) -> History.Request {
    if options.seeksEqualWrites, random.chance(0.3) { return equalWrite() }
    return switch random.pick(options.requests) {
    case .put: .put(put())
    case .get: .range(History.Range(History.Keys(key()), options: serializable()))
    case .list: .range(prefix(knownRevision))
    case .compareAndPut: .txn(compareAndPut())
    case .compareAndRead: .txn(compareAndRead())
    case .several: .txn(several())
    case .bulk: .txn(bulk())
    case .delete:
      .deleteRange(
        random.chance(0.8)
          ? History.DeleteRange(History.Keys(key()), wantsPrevious: random.chance(0.5))
          : History.DeleteRange(History.Keys(key(), end: key()), wantsPrevious: random.chance(0.5)))
    case .compact: .compact(revision: max(1, knownRevision - Int64(random.below(30))))
    case .lease: leaseRequest()
    }
  }

  /// Returns the start of the first value that the command puts, if no other request has that value.
  static func uniqueName(of command: Command) -> [UInt8]? {
    switch command {
    case .put(let put):
      guard let first = put.value.first, (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(first) else {
        return nil
      }
      return Array(put.value.prefix(16))
    case .txn(let txn):
      switch txn.success.first {
      case .put(let put): return uniqueName(of: .put(put))
      case .txn(let nested): return uniqueName(of: .txn(nested))
      default: return nil
      }
    default: return nil
    }
  }

  /// What the answer says that later requests can use.
  mutating func learn(_ request: History.Request, _ outcome: History.Outcome) {
    switch (request, outcome) {
    case (.put(let put), .ok(let response)): seen[put.key] = response.revision
    case (.range, .ok(let response)):
      if case .range(let result) = response.body {
        for found in result.keyValues { seen[found.key] = found.mod }
      }
    case (.txn, .ok(let response)) where options.seeksEqualWrites:
      // Clients that lose a race then hold the same revision for the next one.
      if case .txn(let result) = response.body, case .range(let range)? = result.steps.first {
        for found in range.keyValues { seen[found.key] = found.mod }
      }
    case (.leaseGrant(let id, _), .ok): leases.append(id)
    case (.leaseRevoke(let id), .ok), (.leaseKeepAlive(let id), .refused): leases.removeAll { $0 == id }
    case (.leaseKeepAlive(let id), .ok(let response)):
      if case .leaseKeepAlive(let ttl) = response.body, ttl <= 0 { leases.removeAll { $0 == id } }
    default: break
    }
  }

  private mutating func key() -> [UInt8] { options.key(&random) }

  private mutating func value(mayBeLong: Bool = true) -> [UInt8] {
    if options.seeksEqualWrites, random.chance(0.7) { return sharedValue() }
    values += 1
    var value = Array("\(client)-\(values)".utf8)
    if mayBeLong, random.chance(options.longValues) {
      // Values of equal length that differ in a few bytes find code that takes one shared buffer for another.
      let length =
        random.chance(0.5) ? options.longestValue : value.count + random.below(options.longestValue)
      value += [UInt8](repeating: UInt8(ascii: "x"), count: max(0, length - value.count))
    }
    return value
  }

  private mutating func sharedValue() -> [UInt8] { Array("shared-\(random.below(2))".utf8) }

  /// A write to the first key, which other clients are likely to ask for at the same time.
  private mutating func equalWrite() -> History.Request {
    let key = Array("k/0".utf8)
    let condition: History.Compare.Target
    switch random.below(6) {
    case 0: return .put(History.Put(key, [], options: [.ignoresValue, .ignoresLease]))
    case 1: return .deleteRange(History.DeleteRange(History.Keys(key)))
    case 2: condition = .create(0)
    case 3: condition = .value(sharedValue())
    default: condition = .mod(seen[key] ?? 0)
    }
    return .txn(
      History.Txn(
        compares: [History.Compare(History.Keys(key), .equal, condition)],
        success: [.put(History.Put(key, sharedValue()))], failure: [.range(History.Range(History.Keys(key)))])
    )
  }

  private mutating func serializable() -> History.RangeOptions { random.chance(0.3) ? .serializable : [] }

  private mutating func put() -> History.Put {
    var put = History.Put(key(), value())
    if random.chance(0.3) { put.options.insert(.previous) }
    if random.chance(0.15), let lease = leases.last { put.lease = lease }
    return put
  }

  private mutating func prefix(_ knownRevision: Int64) -> History.Range {
    var range = History.Range(.prefix(Array("k/".utf8)), options: serializable())
    if random.chance(0.3) { range.keys.key = key() }
    if random.chance(0.3) { range.limit = Int64(1 + random.below(4)) }
    if random.chance(0.2) { range.options.insert(.countOnly) }
    if random.chance(0.3) { range.revision = max(1, knownRevision - Int64(random.below(40))) }
    if random.chance(0.15) { range.options.insert(.keysOnly) }
    if random.chance(0.3) {
      range.order = random.pick([.none, .ascend, .descend])
      range.target = random.pick([.key, .version, .create, .mod, .value])
    }
    if random.chance(0.2) {
      let bound = max(1, knownRevision - Int64(random.below(20)))
      range.filters = [random.pick([.minMod(bound), .maxMod(bound), .minCreate(bound), .maxCreate(bound)])]
    }
    return range
  }

  private mutating func compare() -> History.Compare {
    let keys = History.Keys(key(), end: random.chance(0.3) ? key() : [])
    let revision = seen[keys.key] ?? 0
    let targets: [History.Compare.Target] = [
      .version(Int64(random.below(3))), .create(revision), .mod(revision), .value(sharedValue()),
      .lease(leases.last ?? 0),
    ]
    return History.Compare(keys, random.pick([.equal, .greater, .less, .notEqual]), random.pick(targets))
  }

  /// Writes as many keys as fit into a request, up to 60.
  private mutating func bulk() -> History.Txn {
    var written: Set<[UInt8]> = []
    let keys = (0...random.below(options.keyPadding > 0 ? 5 : 60)).map { _ in key() }
    let puts = keys.filter { written.insert($0).inserted }.map { History.Put($0, value(mayBeLong: false)) }
    return History.Txn(compares: random.chance(0.5) ? [compare()] : [], success: puts.map { .put($0) })
  }

  private mutating func compareAndPut() -> History.Txn {
    let key = key()
    let mod = random.chance(0.8) ? seen[key] ?? 0 : Int64(random.below(50))
    return History.Txn(
      compares: [History.Compare(History.Keys(key), .equal, .mod(mod))],
      success: [.put(History.Put(key, value()))], failure: [.range(History.Range(History.Keys(key)))])
  }

  private mutating func compareAndRead() -> History.Txn {
    History.Txn(
      compares: (0...random.below(2)).map { _ in compare() },
      success: [.range(History.Range(History.Keys(key())))],
      failure: [.range(History.Range(History.Keys(key(), end: key())))])
  }

  private mutating func several() -> History.Txn {
    let (one, other) = (key(), key())
    var steps: [History.Txn.Step] = [.put(History.Put(one, value()))]
    if other != one { steps.append(.put(History.Put(other, value(), options: .previous))) }
    steps.append(.range(History.Range(.prefix(Array("k/".utf8)), options: .countOnly)))
    if random.chance(0.3) { steps = [.txn(History.Txn(success: steps))] }
    return History.Txn(
      compares: [History.Compare(History.Keys(one), .greater, .version(Int64(random.below(3)) - 1))],
      success: steps, failure: [.deleteRange(History.DeleteRange(History.Keys(one), wantsPrevious: true))])
  }

  private mutating func leaseRequest() -> History.Request {
    guard !leases.isEmpty, random.chance(0.8) else {
      granted += 1
      return .leaseGrant(
        id: Int64(client + 1) * 1_000_000 + granted,
        ttl: random.chance(0.1) ? 600 : Int64(1 + random.below(12)))
    }
    let lease = random.pick(leases.suffix(4))
    switch random.below(10) {
    case 0: return .leaseRevoke(id: lease)
    case 1, 2: return .leaseTimeToLive(id: lease, keys: random.chance(0.5))
    case 3, 4:
      var put = put()
      put.lease = lease
      return .put(put)
    default: return .leaseKeepAlive(id: lease)
    }
  }
}
