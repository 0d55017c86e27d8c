internal import KubeObject
internal import ValidationCore
internal import WorkloadStrategies

/// Validates the status of a ResourceClaim: its allocation, its consumers, and what drivers report (KEP-4817).
enum ClaimStatusValidation {
  private static let path = FieldPath("status")

  /// The scheduler deallocates devices without knowing of their status, which then goes with them.
  static func dropDeallocatedDevices(_ new: inout JSONValue, _ old: JSONValue) {
    let deallocated = allocatedDevices(old).subtracting(allocatedDevices(new))
    if deallocated.isEmpty { return }
    let kept = new.array(at: "status", "devices").filter { !deallocated.contains(ExactText(deviceID($0))) }
    new.updateIfPresent("status") { $0["devices"] = kept.isEmpty ? nil : .array(kept) }
  }

  static func check(_ claim: JSONValue, _ old: JSONValue, _ errors: inout FieldErrors) {
    checkConsumers(claim, old, &errors)
    let allocated = allocatedDevices(claim)
    Checks.list(claim.array(at: "status", "devices"), key: deviceID, path.child("devices"), &errors) {
      if !allocated.contains(ExactText(deviceID($0))) {
        $2.invalid($1, .string(deviceID($0)), "must be an allocated device in the claim")
      }
      checkDeviceStatus($0, $1, &$2)
    }
    guard let allocation = claim.optionalValue(at: "status", "allocation") else { return }
    if let before = old.optionalValue(at: "status", "allocation") {
      Checks.unchanged(allocation, before, path.child("allocation"), &errors)
    } else {
      checkAllocation(allocation, RequestNames(claim.value(at: "spec")), path.child("allocation"), &errors)
    }
  }

  private static func deviceID(_ device: JSONValue) -> String {
    ["driver", "pool", "device", "shareID"].compactMap { device.optionalString(at: $0) }.joined(
      separator: "/")
  }

  private static func allocatedDevices(_ claim: JSONValue) -> Set<ExactText> {
    Set(claim.array(at: "status", "allocation", "devices", "results").map { ExactText(deviceID($0)) })
  }

  private static func checkConsumers(_ claim: JSONValue, _ old: JSONValue, _ errors: inout FieldErrors) {
    let (consumers, path) = (claim.array(at: "status", "reservedFor"), path.child("reservedFor"))
    if consumers.isEmpty { return }
    Checks.list(consumers, limit: 256, key: { $0.string(at: "uid") }, path, &errors) {
      consumer, path, errors in
      for field in ["resource", "name", "uid"] where consumer.isEmpty(at: field) {
        errors.required(path.child(field), "")
      }
    }
    if !claim.hasValue(at: "status", "allocation") {
      errors.forbidden(path, "may not be specified when `allocated` is not set")
    } else if claim.hasValue(at: "metadata", "deletionTimestamp"),
      !consumers.allSatisfy(old.array(at: "status", "reservedFor").contains)
    {
      errors.forbidden(
        path, "new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set")
    }
  }

  private static func checkAllocation(
    _ allocation: JSONValue, _ names: RequestNames, _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    Checks.list(
      allocation.array(at: "devices", "results"), limit: 32, path.child("devices", "results"), &errors
    ) {
      names.check($0.string(at: "request"), $1.child("request"), &$2)
      checkDeviceID($0, $1, &$2)
      DeviceChecks.bindingConditions($0, $1, &$2)
    }
    Checks.list(
      allocation.array(at: "devices", "config"), limit: 64, path.child("devices", "config"), &errors
    ) {
      Checks.requiredOneOf($0.string(at: "source"), ["FromClaim", "FromClass"], $1.child("source"), &$2)
      names.checkReferences(in: $0, $1, &$2)
      DeviceChecks.configuration($0, $1, &$2)
    }
    if let selector = allocation.optionalValue(at: "nodeSelector") {
      AffinityValidation.checkNodeSelector(selector, path.child("nodeSelector"), &errors)
    }
  }

  private static func checkDeviceID(_ device: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    Checks.csiDriverName(device.string(at: "driver"), path.child("driver"), &errors)
    DeviceChecks.poolName(device.string(at: "pool"), path.child("pool"), &errors)
    Checks.dnsLabel(device.string(at: "device"), path.child("device"), &errors)
    guard let share = device.optionalString(at: "shareID") else { return }
    let groups = share.utf8.split(separator: UInt8(ascii: "-"), omittingEmptySubsequences: false)
    if groups.map(\.count) != [8, 4, 4, 4, 12]
      || !groups.joined().allSatisfy("0123456789abcdef".utf8.contains)
    {
      errors.invalid(path.child("shareID"), .string(share), "must be a UUID in lowercase RFC 4122 form")
    }
  }

  private static func checkDeviceStatus(_ device: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    checkDeviceID(device, path, &errors)
    Checks.list(
      device.array(at: "conditions"), limit: 8, key: { $0.string(at: "type") }, path.child("conditions"),
      &errors,
      checkCondition)
    if let data = device.optionalValue(at: "data") {
      DeviceChecks.driverData(data, path.child("data"), &errors)
    }
    let (network, place) = (device.value(at: "networkData"), path.child("networkData"))
    Checks.maxLength(network.string(at: "interfaceName"), 256, place.child("interfaceName"), &errors)
    Checks.maxLength(network.string(at: "hardwareAddress"), 128, place.child("hardwareAddress"), &errors)
    Checks.list(network.array(at: "ips"), limit: 16, key: DeviceChecks.text, place.child("ips"), &errors) {
      Checks.interfaceAddress(DeviceChecks.text($0), $1, &$2)
    }
  }

  static func checkCondition(_ condition: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    Checks.qualifiedName(condition.string(at: "type"), path.child("type"), &errors)
    Checks.oneOf(condition.string(at: "status"), ["False", "True", "Unknown"], path.child("status"), &errors)
    Checks.notNegative(condition.int64(at: "observedGeneration"), path.child("observedGeneration"), &errors)
    for field in ["lastTransitionTime", "reason"] where condition.isEmpty(at: field) {
      errors.required(path.child(field), "")
    }
    Checks.maxLength(condition.string(at: "reason"), 1024, path.child("reason"), &errors)
    Checks.maxLength(condition.string(at: "message"), 32 * 1024, path.child("message"), &errors)
  }
}
