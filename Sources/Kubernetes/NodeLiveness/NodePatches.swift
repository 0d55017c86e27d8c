package import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import Timing

/// Sends patches of Nodes until the watch shows them.
///
/// The API server or a webhook may be on the very machine that is silent, so a patch is repeated without waiting for its
/// response. It names the resource version, so only one copy succeeds, and a late one undoes nothing.
package struct NodePatches: Sendable {
  package struct Patch: Equatable, Sendable {
    package enum Field: String, Sendable {
      case labels, annotations
    }

    var resourceVersion: String
    var field: Field
    var key: String
    /// Nil removes the key.
    var value: String?

    package init(resourceVersion: String, field: Field, key: String, value: String?) {
      (self.resourceVersion, self.field, self.key, self.value) = (resourceVersion, field, key, value)
    }

    fileprivate func request(for name: String) -> APIRequest {
      let values: JSONValue = [key: value.map(JSONValue.string) ?? .null]
      let metadata: JSONValue = ["resourceVersion": .string(resourceVersion), field.rawValue: values]
      return .patch(Node.resource, ObjectKey(name: name), uid: "", .merge, ["metadata": metadata])
    }
  }

  private struct Pending {
    var patch: Patch
    var dueAt = Duration.zero
    var copies = 0
  }

  private static let backoff = Backoff(initial: .milliseconds(100), maximum: .seconds(5))
  /// So many copies are sent before the backoff begins. They outlast an election of the store.
  private static let quickCopies = 6
  private static let maxInFlight = 64

  private let serviceAccount: String?
  private var pending: [String: Pending] = [:]
  private var inFlight: [RequestID: (node: String, patch: Patch)] = [:]
  private var lastID = 0
  private var isRefused = false

  package init(serviceAccount: String? = nil) { self.serviceAccount = serviceAccount }

  var deadline: Duration? { inFlight.count < Self.maxInFlight ? pending.values.lazy.map(\.dueAt).min() : nil }

  /// Replaces all that is wanted, and returns the requests that are due.
  package mutating func send(_ wanted: [String: Patch], at uptime: Duration) -> [ComponentOutput] {
    let before = exchange(&pending, with: [:])
    var outputs: [ComponentOutput] = []
    for (name, patch) in wanted.sorted(by: { $0.key < $1.key }) {
      var entry = before[name].flatMap { $0.patch == patch ? $0 : nil } ?? Pending(patch: patch)
      if entry.dueAt <= uptime, inFlight.count < Self.maxInFlight {
        entry.copies += 1
        // An empty report is what each node begins with, and is never urgent.
        let failures = patch.value == "" ? entry.copies + 2 : max(entry.copies - Self.quickCopies, 1)
        entry.dueAt = uptime + Self.backoff.delay(afterFailures: failures)
        lastID += 1
        inFlight[RequestID(lastID)] = (name, patch)
        outputs.append(.send(RequestID(lastID), patch.request(for: name), serviceAccount: serviceAccount))
      }
      pending[name] = entry
    }
    return outputs
  }

  /// Returns a warning if the patch is the first in a row to be refused.
  package mutating func receive(_ response: APIResponse, to id: RequestID, at uptime: Duration)
    -> [ComponentOutput]
  {
    guard let (name, patch) = inFlight.removeValue(forKey: id) else { return [] }
    if case .failure(let status) = response, !status.isConflict {
      guard [400, 403, 422].contains(status.code), !exchange(&isRefused, with: true) else { return [] }
      return [.log(.warning, "cannot set \(patch.key) on node \(name), and will retry: \(status.message)")]
    }
    isRefused = false
    // The Node has a newer version, which the watch will bring.
    if pending[name]?.patch == patch { pending[name]?.dueAt = uptime + Self.backoff.maximum }
    return []
  }
}
