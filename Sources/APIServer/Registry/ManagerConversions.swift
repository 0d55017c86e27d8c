internal import Catalog
internal import CustomResources
internal import KubeObject
internal import KubePatch
internal import KubeSchema

/// Gives the computation of managed fields, which does no I/O, the conversions that it needs from a webhook.
final class ManagerConversions {
  private typealias Request = (object: JSONValue, version: String)

  private let served: ServedResource
  private var fetched: [(request: Request, result: JSONValue)] = []
  /// Only the first of a run counts, because later ones may follow from its lack.
  private var missing: Request?

  /// Returns nil unless there is a webhook, and the object has a manager of another version.
  init?(_ served: ServedResource, live: JSONValue?) {
    guard served.converter != nil, let entries = live?.at("metadata", "managedFields")?.array,
      entries.contains(where: { $0.apiVersion != served.kind.apiVersion })
    else { return nil }
    self.served = served
  }

  /// Repeats `compute` until it has had every conversion that it asks for. It must be deterministic.
  func run(_ compute: (OtherVersions) throws(APIStatus) -> JSONValue) async throws(APIStatus) -> JSONValue {
    while true {
      let result = Result { () throws(APIStatus) in try compute(OtherVersions(convert: converted)) }
      guard let request = missing.take() else { return try result.get() }
      fetched.append((request, try await served.convert([request.object], to: request.version)[0]))
    }
  }

  private func converted(_ object: JSONValue, to apiVersion: String) -> OtherVersions.Converted? {
    let kind = GroupVersionKind(apiVersion: apiVersion, kind: served.kind.kind)
    guard kind.group == served.kind.group, let schema = served.custom?.mergeSchema(ofVersion: kind.version)
    else { return nil }
    if let known = fetched.first(where: { $0.request.version == kind.version && $0.request.object == object })
    {
      return (known.result, schema)
    }
    if missing == nil { missing = (object, kind.version) }
    return nil
  }
}
