internal import CSI
internal import ComponentHost
internal import ControllerRuntime
internal import HTTP2
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import Logging
package import PluginRegistration
internal import VolumeManager

/// The registered CSI drivers, and what the API knows of them.
struct DriverRegistry {
  struct Instance {
    var socket: String
    var client: CSIClient
    var capabilities: Set<VolumeDriver.Capability>
    var entry: DriverListing.Entry
    var lastAsked = ContinuousClock.now
  }

  enum Signal: Sendable {
    case node([WatchUpdate])
    case specs([WatchUpdate])
  }

  /// By name. While a driver is updated it has two, of which the last is used.
  var instances: [String: [Instance]] = [:]
  /// The CSIDrivers by name. Nil until they have been listed.
  var specs: [String: CSIDriverSpec]?
  var watches: [ObjectWatch] = []
  let signals = AsyncStream<Signal>.makeStream()
  var listing: Task<Void, Never>?
  var isListingStale = false
}

extension NodeVolumes: PluginHandler {
  private struct Refusal: Error, CustomStringConvertible {
    var description: String
  }

  package func register(_ plugin: Plugin) async throws {
    let name = plugin.name
    // It becomes part of paths.
    guard (1...63).contains(name.utf8.count), name != "volumeDevices",
      name.split(separator: ".", omittingEmptySubsequences: false).allSatisfy({ label in
        !label.isEmpty && label.first != "-" && label.last != "-"
          && label.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") }
      })
    else { throw Refusal(description: "a CSI driver's name must be a domain name of at most 63 characters") }
    guard
      plugin.supportedVersions.contains(where: { $0.trimmingPrefix("v").split(separator: ".").first == "1" })
    else { throw Refusal(description: "the driver \(name) does not support version 1 of CSI") }
    let client = CSIClient(socket: String(plugin.endpoint.trimmingPrefix("unix://")), on: loop) { [meter] in
      meter.record(driver: name, method: $0, code: $1.goName, $2)
    }
    let entry = try await Self.entry(of: client)
    let capabilities = Set(try await client.capabilities().compactMap(VolumeDriver.Capability.init))
    // Without an API server the driver is taken all the same, so that it can unpublish.
    if !entry.topology.isEmpty, let node = try? await api.get(Node.self, ObjectKey(name: layout.nodeName)) {
      if let collision = entry.collision(with: node) { throw Refusal(description: collision) }
      // A label that the API refuses would otherwise keep all drivers out of the CSINode.
      let labels = FieldMap<String>(entry.topology.map { (key: $0.key, value: $0.value) })
      do throws(APIStatus) { _ = try await api.patch(node, ["metadata": ["labels": labels.fieldJSON]]) } catch
      {
        if error.code == 403 || error.code == 422 { throw Refusal(description: error.message) }
      }
    }
    registry.instances[name, default: []].append(
      .init(socket: plugin.socket, client: client, capabilities: capabilities, entry: entry))
    startWatches()
    announce(name)
    updateListing()
  }

  package func deregister(_ plugin: Plugin) {
    registry.instances[plugin.name]?.removeAll { $0.socket == plugin.socket }
    if registry.instances[plugin.name]?.isEmpty == true { registry.instances[plugin.name] = nil }
    announce(plugin.name)
    updateListing()
  }

  private func announce(_ name: String) {
    let spec = registry.specs.map { $0[name] ?? CSIDriverSpec() }
    manager.observe(
      driver: name, registry.instances[name]?.last.map { VolumeDriver($0.capabilities, spec: spec) })
    advance()
  }

  private static func entry(of client: CSIClient) async throws -> DriverListing.Entry {
    let info = try await client.info()
    guard (1...256).contains(info.nodeID.utf8.count), info.accessibleTopology.segments.count <= 64 else {
      throw Refusal(description: "NodeGetInfo must give a node ID of 1 to 256 bytes, and at most 64 segments")
    }
    return .init(
      nodeID: info.nodeID, topology: info.accessibleTopology.segments, maxVolumes: info.maxVolumesPerNode)
  }

  // MARK: Watches

  private func startWatches() {
    guard registry.watches.isEmpty else { return }
    let (signals, selector) = (registry.signals.continuation, "metadata.name=\(layout.nodeName)")
    registry.watches = [
      ObjectWatch(Subscription(Node.resource, fieldSelector: selector), client: client, on: loop) {
        signals.yield(.node($0))
      },
      ObjectWatch(Subscription(CSIDriver.resource), client: client, on: loop) { signals.yield(.specs($0)) },
    ]
  }

  func followDrivers() async {
    let upkeep = Task { await keepListingCurrent() }
    for await signal in registry.signals.stream {
      switch signal {
      case .node(let updates): for update in updates { observe(node: update) }
      case .specs(let updates):
        for update in updates { observe(specs: update) }
        for name in registry.instances.keys { announce(name) }
      }
      advance()
    }
    upkeep.cancel()
    registry.listing?.cancel()
    for watch in registry.watches { watch.stop() }
  }

  private func observe(node update: WatchUpdate) {
    switch update {
    case .replace(let objects, _): manager.observe(objects.first.map { Node($0) })
    case .put(let object): manager.observe(Node(object))
    case .remove: manager.observe(nil)
    default: break
    }
  }

  private func observe(specs update: WatchUpdate) {
    switch update {
    case .replace(let objects, _):
      registry.specs = Dictionary(objects.map { CSIDriver($0) }.map { ($0.name, $0.spec) }) { $1 }
    case .put(let object): registry.specs?[CSIDriver(object).name] = CSIDriver(object).spec
    case .remove(let object): registry.specs?[CSIDriver(object).name] = nil
    default: break
    }
  }

  // MARK: The CSINode

  private func keepListingCurrent() async {
    // Drivers that have left while the kubelet was down are taken off when the others have had time to register.
    var isSwept = false
    var stranded: Set<VolumeRecord> = []
    let start = ContinuousClock.now
    while (try? await Task.sleep(for: .seconds(registry.instances.isEmpty ? 10 : 2))) != nil {
      if .now - start > .seconds(30), !exchange(&isSwept, with: true) { updateListing() }
      if isSwept { warnOfStrandedStages(besides: &stranded) }
      for (name, instances) in registry.instances {
        guard let period = updatePeriod(of: name), let last = instances.last?.lastAsked, .now - last >= period
        else { continue }
        Task { await askAgain(name) }
      }
    }
  }

  private func warnOfStrandedStages(besides known: inout Set<VolumeRecord>) {
    let former = exchange(&known, with: Set(manager.strandedStages))
    for record in known.subtracting(former) {
      logger.warning(
        "a volume stays staged and attached until its CSI driver registers again",
        metadata: ["driver": "\(record.driver)", "directory": "\(layout.stagingPath(record))"])
    }
  }

  private func updatePeriod(of name: String) -> Duration? {
    registry.specs?[name]?.nodeAllocatableUpdatePeriodSeconds.flatMap { $0 > 0 ? .seconds($0) : nil }
  }

  /// KEP-4876. A driver is asked once at a time.
  private func askAgain(_ name: String) async {
    guard let instance = registry.instances[name]?.last else { return }
    func update(_ change: (inout DriverRegistry.Instance) -> Void) {
      guard var all = registry.instances[name],
        let index = all.firstIndex(where: { $0.socket == instance.socket })
      else { return }
      change(&all[index])
      registry.instances[name] = all
    }
    update { $0.lastAsked = .now + .seconds(120) }
    let entry = try? await Self.entry(of: instance.client)
    update { ($0.lastAsked, $0.entry.maxVolumes) = (.now, entry?.maxVolumes ?? $0.entry.maxVolumes) }
    if let entry, entry.maxVolumes != instance.entry.maxVolumes { updateListing() }
  }

  func hasExceededAttachmentLimit(_ use: VolumeUse) async -> Bool {
    guard updatePeriod(of: use.record.driver) != nil, let attachment = try? await attachment(of: use),
      attachment.status.attachError?.errorCode == GRPCStatus.Code.resourceExhausted.rawValue
    else { return false }
    Task { await askAgain(use.record.driver) }
    return true
  }

  private func updateListing() {
    registry.isListingStale = true
    guard registry.listing == nil else { return }
    registry.listing = Task {
      var hasWarned = false
      while !Task.isCancelled, exchange(&registry.isListingStale, with: false) {
        do throws(APIStatus) { try await writeListing() } catch {
          registry.isListingStale = true
          if error.code != 409, !registry.instances.isEmpty, !exchange(&hasWarned, with: true) {
            logger.warning("cannot list the CSI drivers in the CSINode, and keeps trying: \(error.message)")
          }
          try? await Task.sleep(for: .seconds(registry.instances.isEmpty ? 10 : 1))
        }
      }
      registry.listing = nil
    }
  }

  /// The labels come first: a provisioner looks them up by the keys in the CSINode.
  private func writeListing() async throws(APIStatus) {
    let listing = DriverListing(registry.instances.compactMapValues { $0.last?.entry })
    let key = ObjectKey(name: layout.nodeName)
    var current: CSINode?
    do { current = try await api.get(CSINode.self, key) } catch {
      guard error.isNotFound else { throw error }
    }
    guard current != nil || !registry.instances.isEmpty else { return }
    let node = try await api.get(Node.self, key)
    if let patch = listing.patch(for: node) { _ = try await api.patch(node, patch) }
    guard let next = listing.next(after: current, of: node) else { return }
    try await api.save(next)
    if next.spec.drivers.count != registry.instances.count { registry.isListingStale = true }
  }
}
