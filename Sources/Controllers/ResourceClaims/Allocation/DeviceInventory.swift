internal import KubeHelpers
package import KubeObject
package import KubeTypes

/// The devices that drivers have published, their classes and taints, and the claims on them.
///
/// Invariant: a device is in use while a claim's allocation names it without admin access, or a `hold` of it lasts.
package struct DeviceInventory: Sendable {
  private struct Slice {
    var pool: PoolID
    var generation: Int
    var sliceCount: Int
    /// Empty if several nodes can reach the devices.
    var node: String
    var nodes: NodeMatcher
    var published: [PublishedDevice]
    /// The same, with the taints of the rules too.
    var devices: [PublishedDevice]
    /// The keys under which `unsupported` has the slice.
    var unsupportedNodes: [String]
  }

  /// A device that is never allocated. It is kept to tell a pod why it waits.
  private struct UnsupportedDevice {
    var device: PublishedDevice
    var nodes: NodeMatcher
  }

  private struct Rule: Equatable {
    var selector: DeviceTaintRule.Selector
    var taint: DeviceTaint
  }

  /// What one node can reach.
  struct Offer {
    /// In the order of drivers, pools, slices and devices, by which a driver states its preference.
    var devices: [PublishedDevice] = []
    /// The pools that are left out, because a slice is missing or two devices have one name.
    var incompletePools: [PoolID] = []
    var invalidPools: [PoolID] = []
    /// How many slices and devices were read.
    var steps = 0
  }

  package var classes: [String: DeviceClass] = [:]
  package private(set) var claims: [ObjectKey: ResourceClaim] = [:]
  private var slices: [String: Slice] = [:]
  private var slicesByNode: [String: Set<String>] = [:]
  /// By node as in `slicesByNode`, and then by slice.
  private var unsupported: [String: [String: [UnsupportedDevice]]] = [:]
  /// How many slices each generation of a pool has.
  private var generations: [PoolID: [Int: Int]] = [:]
  private var rules: [String: Rule] = [:]
  private var uses: [DeviceID: Int] = [:]

  package init() {}

  package mutating func setClaim(_ key: ObjectKey, to claim: ResourceClaim?) {
    hold(claims[key]?.status.allocation, sign: -1)
    hold(claim?.status.allocation, sign: 1)
    claims[key] = claim
  }

  /// Keeps the devices of an allocation from other claims, or with the sign -1 undoes that.
  package mutating func hold(_ allocation: AllocationResult?, sign: Int) {
    for result in allocation?.devices.results ?? [] where result.adminAccess != true {
      let id = DeviceID(pool: PoolID(driver: result.driver, name: result.pool), name: result.device)
      let count = uses[id, default: 0] + sign
      assert(count >= 0, "a device was released more often than it was held")
      uses[id] = count == 0 ? nil : count
    }
  }

  /// Returns how many of the slice's devices are never allocated, because they need partitioning (KEP-4815) or
  /// binding conditions (KEP-5007). kube-scheduler skips the same devices when those features are off.
  package mutating func setSlice(_ name: String, to object: ResourceSlice?) -> Int {
    if let old = slices.removeValue(forKey: name) {
      slicesByNode[old.node]?.remove(name)
      if slicesByNode[old.node]?.isEmpty == true { slicesByNode[old.node] = nil }
      count(old, sign: -1)
      for node in old.unsupportedNodes {
        unsupported[node]?[name] = nil
        if unsupported[node]?.isEmpty == true { unsupported[node] = nil }
      }
    }
    guard let spec = object?.spec else { return 0 }
    let pool = PoolID(driver: spec.driver, name: spec.pool.name)
    var published: [PublishedDevice] = []
    var skipped: [String: [UnsupportedDevice]] = [:]
    for source in spec.devices {
      let device = PublishedDevice(source, of: spec, pool: pool)
      if spec.perDeviceNodeSelection != true, source.consumesCounters.isEmpty,
        source.bindingConditions.isEmpty
      {
        published.append(device)
      } else {
        skipped[source.nodeName ?? spec.nodeName ?? "", default: []].append(
          UnsupportedDevice(device: device, nodes: NodeMatcher(source.nodeSelector ?? spec.nodeSelector)))
      }
    }
    for (node, devices) in skipped { unsupported[node, default: [:]][name] = devices }
    let slice = Slice(
      pool: pool, generation: spec.pool.generation, sliceCount: spec.pool.resourceSliceCount,
      node: spec.nodeName ?? "", nodes: NodeMatcher(spec.nodeSelector),
      published: published, devices: applyingRules(to: published, of: pool),
      unsupportedNodes: Array(skipped.keys))
    slices[name] = slice
    if spec.perDeviceNodeSelection != true { slicesByNode[slice.node, default: []].insert(name) }
    count(slice, sign: 1)
    return spec.devices.count - published.count
  }

  /// Returns whether the change can matter to an allocation.
  package mutating func setRule(_ name: String, to object: DeviceTaintRule?) -> Bool {
    var new: Rule?
    if let object, object.taint.preventsAllocation {
      // The API says that a rule without a selector selects nothing, but kube-scheduler applies it to every device.
      new = Rule(selector: object.selector ?? DeviceTaintRule.Selector(), taint: object.taint)
    }
    let old = rules[name]
    guard new != old else { return false }
    rules[name] = new
    let selectors = [old, new].compactMap { $0?.selector }
    for (key, slice) in slices.filter({ entry in selectors.contains { $0.selects(entry.value.pool) } }) {
      let devices = applyingRules(to: slice.published, of: slice.pool)
      slices[key]?.devices = devices
    }
    return true
  }

  private func applyingRules(to devices: [PublishedDevice], of pool: PoolID) -> [PublishedDevice] {
    let candidates = rules.values.filter { $0.selector.selects(pool) }
    return devices.map { device in
      let taints = candidates.filter { $0.selector.selects(device.id) }.map(\.taint)
      return taints.isEmpty ? device : PublishedDevice(device, adding: taints)
    }
  }

  private mutating func count(_ slice: Slice, sign: Int) {
    var counts = generations[slice.pool] ?? [:]
    counts[slice.generation, default: 0] += sign
    if counts[slice.generation] == 0 { counts[slice.generation] = nil }
    generations[slice.pool] = counts.isEmpty ? nil : counts
  }

  func isInUse(_ device: PublishedDevice) -> Bool { uses[device.id] != nil }

  func unsupportedDevices(on node: String, label: (String) -> String?) -> [PublishedDevice] {
    var devices: [PublishedDevice] = []
    for key in [node, ""] {
      for (_, entries) in (unsupported[key] ?? [:]).sorted(by: { $0.key < $1.key }) {
        devices += entries.filter { $0.nodes.matches(name: node, label: label) }.map(\.device)
      }
    }
    return devices
  }

  /// Only the newest generation of a pool counts, and only once all of its slices are there.
  func offer(on node: String, label: (String) -> String?) -> Offer {
    let names = (slicesByNode[node] ?? []).union(slicesByNode[""] ?? []).sorted()
    let reachable = names.compactMap { slices[$0] }.filter { $0.nodes.matches(name: node, label: label) }
    var offer = Offer(steps: names.count)
    for (pool, all) in Dictionary(grouping: reachable, by: \.pool).sorted(by: { $0.key < $1.key }) {
      guard let newest = all.max(by: { $0.generation < $1.generation }) else { continue }
      let current = all.filter { $0.generation == newest.generation }
      if current.count != newest.sliceCount {
        // The pool's other slices may be those of other nodes.
        guard generations[pool]?.keys.max() == newest.generation else { continue }
        guard generations[pool]?[newest.generation] == newest.sliceCount else {
          offer.incompletePools.append(pool)
          continue
        }
      }
      let devices = current.flatMap(\.devices)
      offer.steps += devices.count
      if current.count > 1, Set(devices.map(\.id.name)).count < devices.count {
        offer.invalidPools.append(pool)
      } else {
        offer.devices += devices
      }
    }
    return offer
  }
}
