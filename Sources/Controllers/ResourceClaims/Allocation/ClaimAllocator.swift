internal import KubeHelpers
internal import KubeObject
package import KubeTypes

/// Chooses devices for the unallocated claims of one pod, on one node at a time (KEP-4381).
///
/// The search is depth-first: requests in their order, a request's alternatives in theirs, and devices in the order
/// of `DeviceInventory.Offer`. The first solution wins, so it is the one that kube-scheduler finds. For example, a
/// claim wants a GPU and a NIC with the same `numa`. The node has GPUs on NUMA nodes 0 and 1, and a NIC on 1. The
/// search picks the first GPU, finds no NIC that agrees with it, puts it back, and succeeds with the second.
///
/// The search can take exponential time, and all other pods wait for it. kube-scheduler ends it by a clock. Here each
/// node has a budget of steps, so that a seed replays it. A step is one look at a device or one comparison of two devices.
package struct ClaimAllocator: Sendable {
  private static let stepsPerNode = 200_000
  private static let stepsPerTurn = 4_000_000
  /// These two bound the work before the search, and the depth of its recursion.
  private static let maxRequests = 256
  private static let maxPicks = 512

  private var claims: [ResourceClaim] = []
  private let inventory: DeviceInventory
  /// The alternatives of each request of all claims.
  private var requests: [[DeviceDemand]] = []
  private var matcher: DeviceMatcher
  private var steps = 0

  // The search on the current node.
  private var stepLimit = 0
  private var offer = DeviceInventory.Offer()
  private var picks: [DeviceChoice.Pick] = []

  package init(_ claims: [ResourceClaim], from inventory: DeviceInventory, selectors: SelectorCache)
    throws(AllocationFailure)
  {
    self.inventory = inventory
    matcher = DeviceMatcher(selectors)
    try setClaims(claims)
  }

  /// Later searches are for these claims, with what is left of the turn. After an error, set others before a search.
  package mutating func setClaims(_ claims: [ResourceClaim]) throws(AllocationFailure) {
    steps += requests.count
    (self.claims, requests) = (claims, [])
    matcher.forgetDemands()
    for (index, claim) in claims.enumerated() {
      var fewest = 0
      for request in claim.spec.devices.requests {
        var demands: [DeviceDemand] = []
        for (name, devices) in request.alternatives {
          demands.append(
            try DeviceDemand(devices, named: name, of: claim, at: index, classes: inventory.classes))
        }
        fewest += demands.map { $0.count ?? 1 }.min() ?? 0
        requests.append(demands)
      }
      guard fewest <= ResourceClaim.maxDevices else {
        throw .error(
          "claim \(claim.key): number of requested devices \(fewest) exceeds the claim limit of \(ResourceClaim.maxDevices)"
        )
      }
      guard requests.count <= Self.maxRequests else {
        throw .error("the pod's claims have more than \(Self.maxRequests) requests, which is not supported")
      }
    }
  }

  package var selectors: SelectorCache { matcher.cache }

  /// Whether other pods have waited long enough. Further nodes are then for another allocator, in a later turn.
  package var isTurnOver: Bool { steps >= Self.stepsPerTurn || matcher.isTurnOver }

  /// - Parameter label: Returns the value of one of the node's labels.
  package mutating func allocate(on node: String, label: (String) -> String?) throws(AllocationFailure)
    -> DeviceChoice
  {
    guard !requests.isEmpty else { return DeviceChoice(claims: claims, node: node, picks: [], score: 0) }
    stepLimit = steps + Self.stepsPerNode
    try spend(1)
    (offer, picks) = (inventory.offer(on: node, label: label), [])
    try spend(offer.steps)
    guard try isEachRequestPossible(), try hasEnoughDevices(), try meet(request: 0) else {
      guard offer.invalidPools.isEmpty else { throw .invalidPool }
      let unsupported = inventory.unsupportedDevices(on: node, label: label)
      throw (try? selectsAny(of: unsupported)) == true ? .unsupportedDevices : .noDevices
    }
    var score = 0
    for demands in requests {
      for (rank, demand) in demands.enumerated() where demand.name != demand.requestName {
        if picks.contains(where: { $0.demand === demand }) { score += DeviceChoice.maxAlternatives - rank }
      }
    }
    return DeviceChoice(claims: claims, node: node, picks: picks, score: score)
  }

  private mutating func selectsAny(of devices: [PublishedDevice]) throws(AllocationFailure) -> Bool {
    try spend(devices.count)
    for device in devices {
      for demand in requests.joined() {
        try spend(1)
        if try matcher.matches(device, demand) { return true }
      }
    }
    return false
  }

  /// Meets this request and all later ones. If it returns false, `picks` is as before.
  private mutating func meet(request: Int) throws(AllocationFailure) -> Bool {
    guard request < requests.count else { return true }
    guard picks.count < Self.maxPicks else { throw .tooMuchWork }
    for demand in requests[request] {
      try spend(1 + picks.count)
      let room = ResourceClaim.maxDevices - picks.count { $0.demand.claim == demand.claim }
      if let count = demand.count {
        if count <= room, try pick(count, for: demand, from: 0, request: request) { return true }
      } else {
        let before = picks.count
        if try pickAll(for: demand, atMost: room), try meet(request: request + 1) { return true }
        picks.removeSubrange(before...)
      }
    }
    return false
  }

  /// The devices of one request are picked in ascending order, because a permutation of them is no other solution.
  private mutating func pick(_ count: Int, for demand: DeviceDemand, from start: Int, request: Int)
    throws(AllocationFailure) -> Bool
  {
    guard count > 0 else { return try meet(request: request + 1) }
    if count > 1, try !mayFind(count, for: demand, from: start) { return false }
    for index in start..<offer.devices.count {
      let device = offer.devices[index]
      guard try isFree(device, for: demand), try matcher.matches(device, demand),
        try meetsConstraints(device, of: demand)
      else { continue }
      picks.append(DeviceChoice.Pick(demand: demand, device: device))
      if try pick(count - 1, for: demand, from: index + 1, request: request) { return true }
      picks.removeLast()
    }
    return false
  }

  /// A request for all devices needs at least one, and fails if any is taken.
  private mutating func pickAll(for demand: DeviceDemand, atMost room: Int) throws(AllocationFailure) -> Bool
  {
    if let pool = offer.incompletePools.first ?? offer.invalidPools.first {
      let state = offer.incompletePools.isEmpty ? "invalid" : "being updated"
      throw demand.failure("asks for all devices, but resource pool \(pool) is currently \(state)")
    }
    try spend(offer.devices.count)
    var matching: [PublishedDevice] = []
    for device in offer.devices where try matcher.matches(device, demand) { matching.append(device) }
    guard !matching.isEmpty, matching.count <= room else { return false }
    for device in matching {
      guard try isFree(device, for: demand) else { return false }
      guard try meetsConstraints(device, of: demand) else {
        throw demand.failure(
          "cannot add device \(device.id.pool)/\(device.id.name) because a claim constraint would not be satisfied"
        )
      }
      picks.append(DeviceChoice.Pick(demand: demand, device: device))
    }
    return true
  }

  /// Without this test, a last request that nothing meets would fail again for each way to meet the earlier ones.
  private mutating func isEachRequestPossible() throws(AllocationFailure) -> Bool {
    next: for demands in requests.dropFirst() {
      for demand in demands where try mayFind(demand.count ?? 0, for: demand, from: 0) { continue next }
      return false
    }
    return true
  }

  /// Requests and the devices that they have been given so far, both by their places.
  private struct Matching {
    let requests: [[DeviceDemand]]
    /// By device.
    var owners: [Int?]
    /// By request: all earlier devices have an owner, or do not suit it.
    var cursors: [Int]
    var visited: Set<Int> = []
  }

  /// Whether each request can have devices of its own, if constraints are ignored: a bipartite matching. Without this
  /// test, eight requests for one GPU each would try every permutation of seven free ones.
  private mutating func hasEnoughDevices() throws(AllocationFailure) -> Bool {
    let exclusive = requests.filter { !$0.contains(where: \.hasAdminAccess) }
    guard exclusive.count > 1 else { return true }
    var matching = Matching(
      requests: exclusive, owners: offer.devices.map { _ in nil }, cursors: exclusive.map { _ in 0 })
    do {
      for (request, demands) in exclusive.enumerated() {
        let fewest: Int = demands.map { $0.count ?? 1 }.min() ?? 0
        for _ in 0..<fewest {
          matching.visited = []
          guard try addDevice(for: request, to: &matching) else { return false }
        }
      }
    } catch {
      // A selector's error counts only once the search gets there.
      if error == .tooMuchWork { throw error }
    }
    return true
  }

  /// Takes a device without an owner, or else one whose owner can get another.
  private mutating func addDevice(for request: Int, to matching: inout Matching) throws(AllocationFailure)
    -> Bool
  {
    matching.visited.insert(request)
    let demands = matching.requests[request]
    for index in matching.cursors[request]..<offer.devices.count {
      matching.cursors[request] = index + 1
      guard matching.owners[index] == nil, try suits(offer.devices[index], anyOf: demands) else { continue }
      matching.owners[index] = request
      return true
    }
    try spend(offer.devices.count)
    for index in offer.devices.indices {
      guard let owner = matching.owners[index], !matching.visited.contains(owner),
        try suits(offer.devices[index], anyOf: demands), try addDevice(for: owner, to: &matching)
      else { continue }
      matching.owners[index] = request
      return true
    }
    return false
  }

  private mutating func suits(_ device: PublishedDevice, anyOf demands: [DeviceDemand])
    throws(AllocationFailure) -> Bool
  {
    for demand in demands where try isFree(device, for: demand) {
      if try matcher.matches(device, demand) { return true }
    }
    return false
  }

  /// Returns false only if too few devices are left. A selector's error counts only once the search gets there.
  private mutating func mayFind(_ count: Int, for demand: DeviceDemand, from start: Int)
    throws(AllocationFailure) -> Bool
  {
    var missing = count
    for device in offer.devices[start...] {
      if missing == 0 { break }
      guard try isFree(device, for: demand) else { continue }
      guard let matches = try? matcher.matches(device, demand) else { return true }
      if matches, try meetsConstraints(device, of: demand) { missing -= 1 }
    }
    return missing == 0
  }

  /// Admin access takes a device that is in use (KEP-5018), but no claim gets one device twice.
  private mutating func isFree(_ device: PublishedDevice, for demand: DeviceDemand) throws(AllocationFailure)
    -> Bool
  {
    try spend(1 + picks.count / 16 + device.taints.count * demand.tolerations.count)
    guard demand.hasAdminAccess || !inventory.isInUse(device), device.isTolerated(by: demand.tolerations)
    else {
      return false
    }
    return !picks.contains {
      $0.device === device && (!demand.hasAdminAccess || $0.demand.claim == demand.claim)
    }
  }

  private mutating func meetsConstraints(_ device: PublishedDevice, of demand: DeviceDemand)
    throws(AllocationFailure) -> Bool
  {
    for constraint in demand.constraints {
      try spend(1)
      guard let value = device.attributes[constraint.attribute] else { return false }
      for other in picks.suffix(ResourceClaim.maxDevices) where other.demand.claim == demand.claim {
        try spend(1)
        guard other.demand.constraints.contains(where: { $0.index == constraint.index }) else { continue }
        if (other.device.attributes[constraint.attribute] == value) == constraint.isDistinct { return false }
        // The earlier picks agree with each other, so one of them speaks for all.
        if !constraint.isDistinct { break }
      }
    }
    return true
  }

  private mutating func spend(_ count: Int) throws(AllocationFailure) {
    steps += count
    if steps > stepLimit { throw .tooMuchWork }
  }
}
