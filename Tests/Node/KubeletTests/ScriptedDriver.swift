import DeviceAllocation
import KubeObject
import KubeTypes

/// A DRA driver that gives each claim the same devices, with the claims that the kubelet reads and its checkpoint.
struct ScriptedDriver {
  var names: Set<String> = ["x.io"]
  var claims: [String: ResourceClaim] = [:]
  var checkpoint = ClaimCheckpoint()
  var deviceNames = ["a", "b"]
  var diskError: String?
  var failing: Set<DriverCall.Operation> = []
  /// The calls that have succeeded, each as its operation and the claim's UID.
  var calls: [String] = []

  mutating func perform(_ effect: ClaimManager.Effect) -> ClaimManager.Input {
    switch effect {
    case .fetch(let key, let uid):
      let missing = APIStatus(code: 404, reason: "NotFound", message: "not found")
      return .fetched(podUID: uid, claims[key.name].map { .success($0.json) } ?? .failure(missing))
    case .save(let new):
      if diskError == nil { checkpoint = ClaimCheckpoint(new.json)! }
      return .saved(error: diskError)
    case .call(let call):
      guard !failing.contains(call.operation) else { return .result(call, .failed("busy")) }
      calls.append("\(call.operation) \(call.claimUID)")
      let devices = deviceNames.map {
        PreparedDevice(pool: "p", name: $0, requests: [$0], cdiNames: ["x.io/gpu=\($0)"])
      }
      return .result(call, .done(devices))
    }
  }
}
