internal import KubeObject
internal import KubeTypes

/// The contents of an Endpoints object in the terms of EndpointSlices.
struct MirroredEndpoints {
  private(set) var groups: [SliceGroup: [SliceEndpoint]] = [:]
  /// How many addresses are no IP addresses.
  private(set) var invalidCount = 0
  /// How many addresses are over the limit of their subset.
  private(set) var excessCount = 0

  /// Ready addresses are mirrored first.
  init(_ endpoints: Endpoints, limitPerSubset: Int) {
    for subset in endpoints.subsets.map(Subset.init).repacked {
      var room = limitPerSubset
      var byType: [String: [SliceEndpoint]] = [:]
      for (position, address) in (subset.ready + subset.notReady).enumerated() {
        guard room > 0 else {
          excessCount += subset.count - position
          break
        }
        guard let ip = IPAddress(address.ip)?.unmapped else {
          invalidCount += 1
          continue
        }
        room -= 1
        byType[ip.family.rawValue, default: []].append(
          SliceEndpoint(
            addresses: [ip.text], hostname: address.hostname.isEmpty ? nil : address.hostname,
            nodeName: address.nodeName, target: address.target, isReady: position < subset.ready.count))
      }
      for (addressType, mirrored) in byType {
        groups[SliceGroup(addressType: addressType, ports: subset.ports), default: []] += mirrored
      }
    }
  }
}
