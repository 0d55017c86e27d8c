/// Assigns each ready endpoint to a zone, so that the zones have endpoints in proportion to their CPUs (KEP-2433).
/// An endpoint serves its own zone unless another one needs it more.
struct ZoneAllocation {
  /// Why a Service gets no hints, in the words of its event.
  struct Refusal: Error, Equatable, Sendable {
    let message: String
  }

  private struct Quota {
    let zone: String
    let minimum: Int
    let desired: Double
  }

  /// How much more than the average an endpoint may be expected to serve.
  private static let overloadThreshold = 0.2

  private let quotas: [Quota]

  /// Sets the hints of the drafts that have this address type. If that is not possible, it removes all their hints
  /// and returns the reason.
  static func assignHints(in drafts: inout [SliceDraft], addressType: String, zones: ZoneShares) -> Refusal? {
    let indices = drafts.indices.filter { drafts[$0].group.addressType == addressType }
    let ready = indices.flatMap { drafts[$0].endpoints }.filter { $0.isReady == true }
    var assigned: ArraySlice<String> = []
    var refusal: Refusal?
    do throws(Refusal) {
      let allocation = try ZoneAllocation(zones, endpoints: ready.count)
      let isAtRest = !indices.contains { drafts[$0].isChanged }
      if isAtRest, let current = allocation.validHints(of: ready) {
        assigned = current[...]
      } else {
        assigned = try allocation.zones(for: ready)[...]
      }
    } catch {
      refusal = error
    }
    for index in indices {
      for position in drafts[index].endpoints.indices {
        let zone = drafts[index].endpoints[position].isReady == true ? assigned.popFirst() : nil
        drafts[index].endpoints[position].hints = SliceEndpoint.Hints(zones: zone.map { [$0] } ?? [])
      }
    }
    return refusal
  }

  private init(_ zones: ZoneShares, endpoints count: Int) throws(Refusal) {
    guard !zones.shares.isEmpty else {
      throw Refusal(
        message: "Insufficient Node information: allocatable CPU or zone not specified on one or more nodes")
    }
    let numbers = "(\(count) endpoints, \(zones.shares.count) zones)"
    guard zones.shares.count <= count else {
      throw Refusal(message: "Insufficient number of endpoints \(numbers)")
    }
    quotas = zones.shares.map { zone, share in
      let desired = share * Double(count)
      let minimum = (desired * (1 / (1 + Self.overloadThreshold))).rounded(.up)
      return Quota(zone: zone, minimum: Int(minimum), desired: max(desired, minimum))
    }
    guard quotas.reduce(0, { $0 + $1.minimum }) <= count else {
      throw Refusal(
        message:
          "Unable to allocate minimum required endpoints to each zone without exceeding overload threshold "
          + numbers)
    }
  }

  /// Returns the zones that the endpoints are hinted for now, if that overloads no zone.
  private func validHints(of endpoints: [SliceEndpoint]) -> [String]? {
    let zones = endpoints.compactMap { $0.hints.zones.count == 1 && $0.zone != nil ? $0.hints.zones[0] : nil }
    let counts = Self.counts(of: zones)
    let isValid =
      zones.count == endpoints.count && counts.count == quotas.count
      && quotas.allSatisfy { counts[$0.zone, default: 0] >= $0.minimum }
    return isValid ? zones : nil
  }

  private func zones(for endpoints: [SliceEndpoint]) throws(Refusal) -> [String] {
    var zones = endpoints.compactMap(\.zone)
    guard zones.count == endpoints.count else {
      throw Refusal(message: "One or more endpoints do not have a zone specified")
    }
    var receivers = transfers(from: Self.counts(of: zones))
    for index in zones.indices {
      if let receiver = receivers[zones[index]]?.popLast() { zones[index] = receiver }
    }
    return zones
  }

  /// Returns for each zone with a surplus the zones that get its endpoints, one entry for each endpoint.
  private func transfers(from counts: [String: Int]) -> [String: [String]] {
    var surplus = quotas.map { Double(counts[$0.zone, default: 0]) - $0.desired }
    var transfers: [String: [String]] = [:]
    while let giver = surplus.indices.max(by: { surplus[$0] < surplus[$1] }),
      let receiver = surplus.indices.min(by: { surplus[$0] < surplus[$1] })
    {
      // A move has to improve the balance: one side is off by a whole endpoint, and the other by at least half.
      let (spare, missing) = (surplus[giver], -surplus[receiver])
      guard max(spare, missing) >= 1, min(spare, missing) >= 0.5 else { break }
      transfers[quotas[giver].zone, default: []].append(quotas[receiver].zone)
      surplus[giver] -= 1
      surplus[receiver] += 1
    }
    return transfers
  }

  private static func counts(of zones: [String]) -> [String: Int] {
    Dictionary(zones.map { ($0, 1) }, uniquingKeysWith: +)
  }
}
