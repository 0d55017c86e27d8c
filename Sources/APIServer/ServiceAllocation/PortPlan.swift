internal import KubeObject
internal import Strategies

/// The node ports that a service gets.
struct PortPlan: Sendable {
  /// By their places in `spec.ports`.
  var numbers: [Int: Int64] = [:]
  var healthCheck: Int64?
  /// What was free before.
  var taken: [Int] = []
}

/// Why a port is not given.
struct PortRefusal: Error {
  let text: String

  static let taken = PortRefusal(text: "provided port is already allocated")
  static let full = PortRefusal(text: "range is full")
}

/// Takes ports out of a bitmap for one service. A dry run only makes numbers up, as upstream does.
struct PortPicker {
  var ports: PortBitmap
  let isDryRun: Bool
  let random: @Sendable () -> UInt64
  private(set) var taken: Set<Int> = []
  private var highest: Int?

  init(_ ports: PortBitmap, isDryRun: Bool, random: @escaping @Sendable () -> UInt64) {
    self.ports = ports
    self.isDryRun = isDryRun
    self.random = random
  }

  mutating func take(_ wanted: Int64) throws(PortRefusal) {
    let port = Int(wanted)
    if isDryRun {
      if ports.isTaken(port) || taken.contains(port) { throw .taken }
    } else {
      guard ports.ports.contains(port) else {
        throw PortRefusal(
          text: "provided port is not in the valid range. The range of valid ports is \(ports.text)")
      }
      guard ports.take(port) else { throw .taken }
    }
    record(port)
  }

  mutating func takeAny() throws(PortRefusal) -> Int64 {
    let port = isDryRun ? (highest ?? 32768) + 1 : ports.takeAny(random: random())
    guard let port else { throw .full }
    record(port)
    return Int64(port)
  }

  private mutating func record(_ port: Int) {
    taken.insert(port)
    highest = max(highest ?? port, port)
  }
}

/// What a service asks for, by upstream's rules: those for a new one differ from those for one that is
/// changed.
struct RequestedPorts: Sendable {
  let serviceName: String
  let requests: [ServiceAllocation.NodePortRequest]
  let healthCheck: (isNeeded: Bool, wanted: Int64?)
  /// nil for a new service.
  let held: Set<Int64>?
  let neededHealthCheck: Bool

  init(_ service: JSONValue, old: JSONValue?) {
    serviceName = service.name
    requests = ServiceAllocation.nodePortRequests(service)
    healthCheck = ServiceAllocation.healthCheckPort(service)
    // Without the health check port, which no other port of the service may share.
    held = old.map { old in Set(ServiceAllocation.nodePortRequests(old).compactMap(\.wanted)) }
    neededHealthCheck = old.map { ServiceAllocation.healthCheckPort($0).isNeeded } ?? false
  }

  /// Nothing to ask the ports' keeper for.
  var isEmpty: Bool {
    let isKept = requests.allSatisfy { $0.wanted.map { held?.contains($0) ?? false } ?? false }
    return isKept && (!healthCheck.isNeeded || neededHealthCheck)
  }

  func plan(_ picker: inout PortPicker) throws(APIStatus) -> PortPlan {
    var plan = PortPlan()
    if let held { try change(&plan, &picker, held) } else { try create(&plan, &picker) }
    if healthCheck.isNeeded, !neededHealthCheck { plan.healthCheck = try takeHealthCheck(&picker) }
    plan.taken = picker.taken.sorted()
    return plan
  }

  private func takeHealthCheck(_ picker: inout PortPicker) throws(APIStatus) -> Int64 {
    do throws(PortRefusal) {
      guard let wanted = healthCheck.wanted else { return try picker.takeAny() }
      try picker.take(wanted)
      return wanted
    } catch {
      let what = healthCheck.wanted.map { "requested HealthCheck NodePort \($0)" } ?? "a HealthCheck NodePort"
      throw .internalError("failed to allocate \(what): \(error.text)")
    }
  }

  /// Ports of one number, TCP and UDP, share a node port.
  private func create(_ plan: inout PortPlan, _ picker: inout PortPicker) throws(APIStatus) {
    var given: [Int64: Int64] = [:]
    var firstWanted: [Int64: Int64] = [:]
    for request in requests where firstWanted[request.port] == nil {
      firstWanted[request.port] = request.wanted
    }
    for request in requests {
      if let shared = given[request.port] {
        if let wanted = request.wanted, wanted != shared {
          try take(wanted, request, &picker)
        } else {
          plan.numbers[request.index] = shared
        }
        continue
      }
      let number: Int64
      if let wanted = firstWanted[request.port] {
        try take(wanted, request, &picker)
        number = wanted
      } else {
        number = try takeAny(&picker)
      }
      given[request.port] = number
      plan.numbers[request.index] = number
    }
  }

  private func change(
    _ plan: inout PortPlan, _ picker: inout PortPicker, _ held: Set<Int64>
  ) throws(APIStatus) {
    for request in requests {
      guard let wanted = request.wanted else {
        plan.numbers[request.index] = try takeAny(&picker)
        continue
      }
      if !held.contains(wanted), !picker.taken.contains(Int(wanted)) {
        try take(wanted, request, &picker)
      }
    }
  }

  private func take(
    _ port: Int64, _ request: ServiceAllocation.NodePortRequest, _ picker: inout PortPicker
  ) throws(APIStatus) {
    do throws(PortRefusal) {
      try picker.take(port)
    } catch {
      let path = FieldPath("spec").child("ports").index(request.index).child("nodePort")
      throw .invalid(service: serviceName, [.invalid(path, .number(JSONNumber(Int(port))), error.text)])
    }
  }

  private func takeAny(_ picker: inout PortPicker) throws(APIStatus) -> Int64 {
    do throws(PortRefusal) {
      return try picker.takeAny()
    } catch {
      throw .internalError("failed to allocate a nodePort: \(error.text)")
    }
  }
}
