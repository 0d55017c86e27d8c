internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// One way to meet a request of a claim: its `exactly`, or an entry of its `firstAvailable` (KEP-4816).
final class DeviceDemand: Sendable {
  struct Constraint: Sendable {
    /// Its place in the claim's list.
    var index: Int
    var attribute: String
    /// Whether the devices must all differ in the attribute. Otherwise they must all agree.
    var isDistinct: Bool
  }

  /// The place of the claim among those that are allocated together.
  let claim: Int
  let claimKey: ObjectKey
  /// `REQUEST` or `REQUEST/SUBREQUEST`.
  let name: String
  let requestName: String
  let deviceClass: DeviceClass
  /// The selectors of the class and then those of the request, each with the words that locate it in an error.
  let selectors: [(expression: String, place: String)]
  /// Nil for all devices that the selectors match.
  let count: Int?
  let hasAdminAccess: Bool
  let tolerations: [DeviceToleration]
  let constraints: [Constraint]

  init(
    _ request: ExactDeviceRequest, named name: String, of object: ResourceClaim, at index: Int,
    classes: [String: DeviceClass]
  ) throws(AllocationFailure) {
    guard let deviceClass = classes[request.deviceClassName] else {
      throw .missingClass("request \(name): device class \(request.deviceClassName) does not exist")
    }
    guard request.capacity == nil else {
      throw .error(
        "claim \(object.key), request \(name): has capacity requests, but this scheduler lacks DRAConsumableCapacity"
      )
    }
    func located(_ selectors: [DeviceSelector], in owner: String) -> [(expression: String, place: String)] {
      selectors.enumerated().map { ($1.cel?.expression ?? "", "\(owner): selector #\($0)") }
    }
    let requestName = String(name.prefix { $0 != "/" })
    (claim, claimKey) = (index, object.key)
    (self.name, self.requestName, self.deviceClass) = (name, requestName, deviceClass)
    selectors =
      located(deviceClass.spec.selectors, in: "class \(deviceClass.name)")
      + located(request.selectors, in: "claim \(object.key)")
    // The upper bound keeps sums of counts from overflowing.
    count = request.allocationMode == "All" ? nil : min(max(request.count, 1), Int(Int32.max))
    hasAdminAccess = request.adminAccess == true
    tolerations = request.tolerations
    constraints = object.spec.devices.constraints.enumerated().compactMap { index, constraint in
      let names = constraint.requests
      guard names.isEmpty || names.contains(name) || names.contains(requestName) else { return nil }
      return Constraint(
        index: index, attribute: constraint.matchAttribute ?? constraint.distinctAttribute ?? "",
        isDistinct: constraint.matchAttribute == nil)
    }
  }

  func failure(_ problem: String) -> AllocationFailure {
    .error("claim \(claimKey), request \(name): \(problem)")
  }
}
