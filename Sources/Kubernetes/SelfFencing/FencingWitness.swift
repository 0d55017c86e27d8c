package import ControllerRuntime
internal import HostNetworking
package import KubeObject
internal import KubeTypes
internal import NodeLiveness

/// Attests that no ping comes from the nodes that have a fencing request and name this one as a witness.
package struct FencingWitness: Sendable {
  /// Pings to listen for.
  package struct Duty: Hashable, Sendable {
    let request: String
    package let promiseID: UInt64
    /// Where the node sends them.
    package let address: IPAddress
  }

  private struct Window {
    var id: String
    var start: Duration
    var round: String?
    var roundStart = Duration.zero
  }

  /// The pauses between the pings of a live node are shorter, and so cost no write.
  private static let reportDelay = Duration.seconds(3)

  private let nodeName: String
  /// By the name of the node to be fenced.
  private var requests: [String: (duty: Duty, promise: FencingPromise)] = [:]
  private var reports: [String: String] = [:]
  private var windows: [Duty: Window] = [:]
  /// Of this node's own Node.
  private var resourceVersion: String?
  private var patches = NodePatches()

  package init(nodeName: String) { self.nodeName = nodeName }

  package var duties: [Duty] {
    requests.sorted { $0.key < $1.key }.prefix(WitnessReport.maxEntries).map { $0.value.duty }
  }

  /// Takes an update of a watch of all Nodes.
  package mutating func apply(_ update: WatchUpdate) {
    switch update {
    case .replace(let objects, _):
      (requests, reports, resourceVersion) = ([:], [:], nil)
      for object in objects { apply(.put(object)) }
    case .put(let object):
      let node = Node(object)
      if node.name == nodeName { resourceVersion = node.resourceVersion }
      reports[node.name] = node.annotations[FencingKey.report]
      requests[node.name] = nil
      guard let request = node.fencingRequest, let promise = node.fencingPromise,
        let own = promise.witnesses.first(where: { $0.name == nodeName })
      else { return }
      requests[node.name] = (Duty(request: request, promiseID: promise.id, address: own.address), promise)
    case .remove(let object):
      if Node(object).name == nodeName { resourceVersion = nil }
      reports[Node(object).name] = nil
      requests[Node(object).name] = nil
    case .bookmark, .synchronized, .connected, .disconnected: break
    }
  }

  /// `quiet` are the duties for which the host has listened from the last call until `uptime`, and heard nothing.
  /// `nonce` never repeats, also not after a restart.
  package mutating func tick(quiet: Set<Duty>, nonce: UInt64, at uptime: Duration) -> [ComponentOutput] {
    let earlier = exchange(&windows, with: [:])
    var report = WitnessReport(nil)
    for (duty, promise) in requests.values where quiet.contains(duty) {
      var window = earlier[duty] ?? Window(id: "\(nonce)", start: uptime)
      let known = promise.witnesses.map { witness -> String? in
        if witness.name == nodeName { return window.id }
        return WitnessReport(reports[witness.name]).entries[duty.request]?.window
      }
      let round = WitnessReport.round(of: known)
      if round != window.round { (window.round, window.roundStart) = (round, uptime) }
      windows[duty] = window
      guard uptime - window.start >= Self.reportDelay else { continue }
      let isComplete = uptime - window.roundStart >= promise.silenceNeeded
      report.entries[duty.request] = WitnessReport.Entry(window: window.id, round: isComplete ? round : nil)
    }
    guard let resourceVersion, report.text != reports[nodeName] else { return patches.send([:], at: uptime) }
    let patch = NodePatches.Patch(
      resourceVersion: resourceVersion, field: .annotations, key: FencingKey.report, value: report.text)
    return patches.send([nodeName: patch], at: uptime)
  }

  package mutating func receive(_ response: APIResponse, to id: RequestID, at uptime: Duration)
    -> [ComponentOutput]
  {
    patches.receive(response, to: id, at: uptime)
  }
}
