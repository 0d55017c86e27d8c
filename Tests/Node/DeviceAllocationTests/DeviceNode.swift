import DeviceAllocation

/// A device manager whose plugins and disk answer at once, unless a test holds them.
struct DeviceNode {
  static let gpu = "example.com/gpu"

  var manager = DeviceManager()
  var uptime = Duration.zero
  var disk = DeviceCheckpoint()
  var diskError: String?
  var holds: (DeviceManager.Effect) -> Bool = { _ in false }
  var held: [DeviceManager.Effect] = []
  var preferred: [String] = []
  var pluginError: String?
  var calls: [PluginCall.Operation] = []
  /// By pod UID.
  var failures: [String: String] = [:]
  var warnings: [String: [String]] = [:]

  init(_ ids: String..., hasPreferences: Bool = false) { list(ids, hasPreferences: hasPreferences) }

  mutating func list(
    _ ids: [String], unhealthy: [String] = [], of resource: String = gpu, hasPreferences: Bool = false
  ) {
    let devices = (ids + unhealthy).map { ($0, DeviceList.Device(isHealthy: ids.contains($0))) }
    let list = DeviceList(Dictionary(uniqueKeysWithValues: devices))
    handle(.listed(resource: resource, list, hasPreferences: hasPreferences))
  }

  mutating func handle(_ input: DeviceManager.Input) {
    manager.handle(input, at: uptime)
    settle()
  }

  mutating func add(_ uid: String, _ count: Int = 1, of resource: String = gpu, isRunning: Bool = false) {
    add(uid, [DeviceRequest(container: "main", resource: resource, count: count)], isRunning: isRunning)
  }

  mutating func add(_ uid: String, _ requests: [DeviceRequest], isRunning: Bool = false) {
    manager.add(podUID: uid, name: "default/" + uid, requests: requests, isRunning: isRunning)
    settle()
  }

  mutating func stop(_ uid: String) {
    manager.stop(podUID: uid)
    settle()
  }

  mutating func release(_ uid: String) {
    manager.release(podUID: uid)
    settle()
  }

  mutating func advance(by duration: Duration) {
    uptime += duration
    handle(.timer)
  }

  mutating func restart() {
    (manager, held, calls) = (DeviceManager(), [], [])
    handle(.restored(disk))
  }

  mutating func recover(resources: [String]) {
    manager.recover(resources: resources, at: uptime)
    settle()
  }

  mutating func recover(running uids: [String]) {
    manager.recover(runningPods: Dictionary(uniqueKeysWithValues: uids.map { ($0, "default/" + $0) }))
    settle()
  }

  mutating func perform(_ effect: DeviceManager.Effect) {
    switch effect {
    case .save(let checkpoint):
      if diskError == nil { disk = checkpoint }
      handle(.saved(error: diskError))
    case .call(let call):
      calls.append(call.operation)
      let result: PluginCall.Result =
        if case .prefer = call.operation { .preferred(preferred) } else { .allocated([1]) }
      handle(.result(call, pluginError.map { .failed($0) } ?? result))
    }
  }

  mutating func settle() {
    for output in manager.takeOutputs() {
      switch output {
      case .effect(let effect): if holds(effect) { held.append(effect) } else { perform(effect) }
      case .podFailed(let uid, let message): failures[uid] = message
      case .podRejected(let uid, let rejection): failures[uid] = rejection.reason.rawValue
      case .podWarned(let uid, let message): warnings[uid, default: []].append(message)
      case .wake, .capacityChanged, .podChanged: break
      }
    }
  }

  /// Nil unless the container may be created.
  func ids(_ uid: String, _ container: String = "main") -> [String]? {
    let devices = manager.devices(ofPod: uid, container: container)
    guard manager.mayStart(podUID: uid), devices.problem == nil else { return nil }
    return devices.assignments.flatMap(\.devices.keys).sorted()
  }

  /// The capacity and what is allocatable.
  var amounts: [Int]? { manager.amounts[Self.gpu].map { [$0.capacity, $0.allocatable] } }
}
