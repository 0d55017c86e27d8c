import HTTP
import KubeClient
import KubeObject
import NIOPosix
import Synchronization

let serverGroup = MultiThreadedEventLoopGroup(numberOfThreads: 1)
let clientGroup = MultiThreadedEventLoopGroup(numberOfThreads: 1)

/// A store with as much of the API as the client's tests need, behind any number of servers, and with faults to order.
final class FakeCluster: Sendable {
  struct Event {
    let revision: Int
    let type: String
    let resource: String
    let object: JSONValue
  }

  struct Answer {
    var status: Int
    var headers: WebHeaders = [:]
    var body: JSONValue = [:]
  }

  struct State {
    var revision = 100
    /// By resource, then "namespace/name".
    var objects: [String: [String: JSONValue]] = [:]
    var log: [Event] = []
    /// Watches from before this are refused.
    var compacted = 0
    /// Raised: all watches under way break.
    var breaks = 0
    /// Given instead of what would be, one after another.
    var answers: [Answer] = []
    var requests: [String] = []
    /// The last header Tern-Fence, by method and path.
    var fences: [String: String] = [:]
  }

  let state = Mutex(State())

  // MARK: The store

  /// Creates or replaces; as the API server does, it gives uid and resource version.
  @discardableResult
  func put(_ resource: String, _ object: JSONValue) -> JSONValue {
    state.withLock { Self.put(&$0, resource, object) }
  }

  func objects(_ resource: String) -> [String: JSONValue] { state.withLock { $0.objects[resource] ?? [:] } }
  var fences: [String: String] { state.withLock { $0.fences } }
  func compact() { state.withLock { $0.compacted = $0.revision } }
  func breakWatches() { state.withLock { $0.breaks += 1 } }
  func answer(_ answers: Answer...) { state.withLock { $0.answers += answers } }
  func requests(_ part: String) -> [String] { state.withLock { $0.requests.filter { $0.contains(part) } } }

  static func put(_ state: inout State, _ resource: String, _ object: JSONValue) -> JSONValue {
    let key = "\(object.namespace)/\(object.name)"
    let old = state.objects[resource]?[key]
    var object = object
    state.revision += 1
    object.set("metadata", "uid", to: .string(old?.uid ?? "uid-\(state.revision)"))
    object.set("metadata", "resourceVersion", to: .string(String(state.revision)))
    state.objects[resource, default: [:]][key] = object
    let type = old == nil ? "ADDED" : "MODIFIED"
    state.log.append(Event(revision: state.revision, type: type, resource: resource, object: object))
    return object
  }
}

func configMap(_ name: String, _ namespace: String = "default", data: String = "") -> JSONValue {
  [
    "apiVersion": "v1", "kind": "ConfigMap",
    "metadata": [
      "name": .string(name), "namespace": .string(namespace), "managedFields": [["manager": "m"]],
    ],
    "data": ["key": .string(data)],
  ]
}

/// What a test and its tasks write to.
final class Shared<Value: Sendable>: Sendable {
  private let value: Mutex<Value>

  init(_ value: Value) { self.value = Mutex(value) }

  func withLock<Result: Sendable>(_ body: (inout Value) -> Result) -> Result {
    value.withLock { value in body(&value) }
  }
}
