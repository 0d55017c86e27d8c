package import Catalog
package import KubeObject
internal import KubeSchema
internal import Synchronization

/// Answers for `/api`, `/apis` and `/openapi`: what there is to ask for, and in which form.
package final class DiscoveryHandler: Sendable {
  private struct State {
    /// Of which catalog the answers are.
    var catalog: ServedCatalog.Identity?
    var aggregated: AggregatedAPIs?
    /// By path and form. There are few, of some kilobytes each.
    var answers: [String: DiscoveryResponse] = [:]

    func isOf(_ catalog: ServedCatalog, _ aggregated: AggregatedAPIs) -> Bool {
      self.catalog === catalog.identity && self.aggregated === aggregated
    }
  }

  private let state = Mutex(State())
  private let openAPI: OpenAPIHandler
  private let serverAddress: String

  /// - serverAddress: where clients reach the server, `10.0.0.1:6443`.
  /// - serverVersion: `v1.36.0`.
  package init(serverAddress: String, serverVersion: String) {
    self.serverAddress = serverAddress
    openAPI = OpenAPIHandler(serverVersion: serverVersion)
  }

  /// Nil for a path that isn't there. Throws 406 where the client takes no form that there is.
  /// - path: as requested, with its query, of which only `hash` counts.
  /// - accept: the header's value, or nothing.
  /// - ifNoneMatch: the header's value, or nothing.
  package func response(
    path: String, accept: String, ifNoneMatch: String = "", in catalog: ServedCatalog,
    aggregated: AggregatedAPIs = .empty
  ) throws(APIStatus) -> DiscoveryResponse? {
    let halves = path.split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
    let steps = (halves.first ?? "").split(separator: "/").map(String.init)
    let accepted = AcceptedTypes(accept)
    switch steps.first {
    case "api", "apis": return try discovery(steps, accepted, catalog, aggregated)?.unless(ifNoneMatch)
    case "openapi":
      let query = halves.count == 2 ? halves[1].split(separator: "&") : []
      let hash = query.first { $0.hasPrefix("hash=") }?.dropFirst(5)
      return try openAPI.response(
        Array(steps.dropFirst()), wantedHash: hash.map(String.init), accepted, known: ifNoneMatch,
        in: catalog, aggregated
      )
    default: return nil
    }
  }

  private func discovery(
    _ steps: [String], _ accepted: AcceptedTypes, _ catalog: ServedCatalog, _ aggregated: AggregatedAPIs
  ) throws(APIStatus) -> DiscoveryResponse? {
    let form = try DiscoveryForm(accepted, mayAggregate: steps.count == 1)
    let key = steps.joined(separator: "/") + " " + form.contentType
    let known = state.withLock { $0.isOf(catalog, aggregated) ? $0.answers[key] : nil }
    if let known { return known }
    guard let document = document(steps, form, catalog, aggregated) else { return nil }
    let response = try form.response(document)
    state.withLock { state in
      if !state.isOf(catalog, aggregated) { state = State(catalog: catalog.identity, aggregated: aggregated) }
      state.answers[key] = response
    }
    return response
  }

  private func document(
    _ steps: [String], _ form: DiscoveryForm, _ catalog: ServedCatalog, _ aggregated: AggregatedAPIs
  ) -> JSONValue? {
    var groups: [AggregatedAPIs.Group] { aggregated.groups(with: catalog) }
    let isCore = steps[0] == "api"
    switch steps.count {
    case 1:
      if let version = form.aggregated {
        return DiscoveryDocuments.aggregated(groups, core: isCore, version: version)
      }
      return isCore
        ? DiscoveryDocuments.coreVersions(catalog, serverAddress: serverAddress)
        : DiscoveryDocuments.groups(groups)
    case 2:
      if isCore { return catalog.version("", steps[1]).map(DiscoveryDocuments.resources) }
      return groups.first { $0.name == steps[1] }.map(DiscoveryDocuments.group)
    case 3 where !isCore: return catalog.version(steps[1], steps[2]).map(DiscoveryDocuments.resources)
    default: return nil
    }
  }
}
