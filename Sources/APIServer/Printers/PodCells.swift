internal import KubeObject

/// A pod's row: what its containers are doing, put into one word, as `kubectl get pods` has always shown it.
struct PodCells {
  private let pod: JSONValue
  /// Init containers that restart always, and so live beside the pod's containers (KEP-753).
  private let sidecars: Set<String>
  private var reason: String
  private var all = Restarts()
  private var ofSidecars = Restarts()
  private var total: Int
  private var ready = 0

  static func cells(_ pod: JSONValue, now: Timestamp) -> [JSONValue] {
    var row = PodCells(pod)
    row.readStatus()
    var restarts = "\(row.all.count)"
    if row.all.count != 0, let last = row.all.last {
      restarts += " (\(HumanDuration.text(from: last, to: now)) ago)"
    }
    let address = pod.array(at: "status", "podIPs").first?.string(at: "ip") ?? ""
    return [
      .string(pod.string(at: "metadata", "name")), .string("\(row.ready)/\(row.total)"), .string(row.reason),
      .string(restarts), CellText.age(pod, now: now), orNone(address),
      orNone(pod.string(at: "spec", "nodeName")),
      orNone(pod.string(at: "status", "nominatedNodeName")), .string(row.readinessGates),
    ]
  }

  private init(_ pod: JSONValue) {
    self.pod = pod
    let sidecars = pod.array(at: "spec", "initContainers").filter {
      $0.string(at: "restartPolicy") == "Always"
    }
    self.sidecars = Set(sidecars.map { $0.string(at: "name") })
    total = pod.array(at: "spec", "containers").count + sidecars.count
    reason = pod.string(at: "status", "reason")
    if reason.isEmpty { reason = pod.string(at: "status", "phase") }
  }

  private static func orNone(_ text: String) -> JSONValue { .string(text.isEmpty ? "<none>" : text) }

  private mutating func readStatus() {
    for condition in pod.array(at: "status", "conditions")
    where condition.string(at: "type") == "PodScheduled"
      && condition.string(at: "reason") == "SchedulingGated"
    {
      reason = "SchedulingGated"
    }
    let initializing = readInitContainers()
    if !initializing || pod.holds("Initialized") { readContainers() }
    guard pod.hasValue(at: "metadata", "deletionTimestamp") else { return }
    let phase = pod.string(at: "status", "phase")
    if pod.string(at: "status", "reason") == "NodeLost" {
      reason = "Unknown"
    } else if phase != "Succeeded" && phase != "Failed" {
      reason = "Terminating"
    }
  }

  /// The first init container that isn't done says what the pod waits for. True while one isn't.
  private mutating func readInitContainers() -> Bool {
    for (index, status) in pod.array(at: "status", "initContainerStatuses").enumerated() {
      let isSidecar = sidecars.contains(status.string(at: "name"))
      all.add(status)
      if isSidecar { ofSidecars.add(status) }
      let terminated = status.optionalValue(at: "state", "terminated")
      if let terminated, terminated.int64(at: "exitCode") == 0 { continue }
      if isSidecar && status.bool(at: "started") {
        if status.bool(at: "ready") { ready += 1 }
        continue
      }
      let waiting = status.string(at: "state", "waiting", "reason")
      if let terminated {
        reason = "Init:" + Self.reason(of: terminated)
      } else if !waiting.isEmpty && waiting != "PodInitializing" {
        reason = "Init:" + waiting
      } else {
        reason = "Init:\(index)/\(pod.array(at: "spec", "initContainers").count)"
      }
      return true
    }
    return false
  }

  /// The containers' own states; the first container that has something to say wins. The restarts of init
  /// containers that are over no longer count, those of sidecars do.
  private mutating func readContainers() {
    all = ofSidecars
    var running = false
    for status in pod.array(at: "status", "containerStatuses").reversed() {
      all.add(status)
      let waiting = status.string(at: "state", "waiting", "reason")
      if !waiting.isEmpty {
        reason = waiting
      } else if let terminated = status.optionalValue(at: "state", "terminated") {
        reason = Self.reason(of: terminated)
      } else if status.bool(at: "ready") && status.hasValue(at: "state", "running") {
        running = true
        ready += 1
      }
    }
    if reason == "Completed" && running { reason = pod.holds("Ready") ? "Running" : "NotReady" }
  }

  private static func reason(of terminated: JSONValue) -> String {
    let reason = terminated.string(at: "reason")
    if !reason.isEmpty { return reason }
    let signal = terminated.int64(at: "signal")
    return signal != 0 ? "Signal:\(signal)" : "ExitCode:\(terminated.int64(at: "exitCode"))"
  }

  private var readinessGates: String {
    let gates = pod.array(at: "spec", "readinessGates")
    if gates.isEmpty { return "<none>" }
    return "\(gates.count { pod.holds($0.string(at: "conditionType")) })/\(gates.count)"
  }

  /// How often containers were started anew, and when one last ended before that.
  private struct Restarts {
    var count: Int64 = 0
    var last: Timestamp?

    mutating func add(_ status: JSONValue) {
      count &+= status.int64(at: "restartCount")
      guard let moment = Timestamp(rfc3339: status.string(at: "lastState", "terminated", "finishedAt")) else {
        return
      }
      if let last, last.seconds >= moment.seconds { return }
      last = moment
    }
  }
}
