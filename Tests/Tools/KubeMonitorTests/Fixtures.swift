import ControllerRuntime
import KubeClient
import KubeObject
import KubeTypes

@testable import KubeMonitor

func node(_ name: String, ready: Bool = true) -> JSONValue {
  let condition: JSONValue = [
    "type": "Ready", "status": .string(ready ? "True" : "Unknown"), "message": "silent",
  ]
  return ["metadata": ["name": .string(name)], "status": ["conditions": [condition]]]
}

/// A running pod. Its UID is its name, unless another is given.
func pod(
  _ name: String, on node: String, uid: String? = nil, owner: String = "web", kind: String = "ReplicaSet",
  ready: Bool = true, terminating: Bool = false, evicted: Bool = false
) -> JSONValue {
  let reference: JSONValue = [
    "kind": .string(kind), "name": .string(owner), "uid": .string(owner), "controller": true,
  ]
  var metadata: JSONValue = ["namespace": "default", "name": .string(name), "uid": .string(uid ?? name)]
  metadata["ownerReferences"] = [reference]
  if terminating { metadata["deletionTimestamp"] = "2026-01-01T00:00:00Z" }
  var conditions: [JSONValue] = [["type": "Ready", "status": .string(ready ? "True" : "False")]]
  if evicted { conditions.append(["type": "DisruptionTarget", "status": "True"]) }
  let status: JSONValue = ["phase": "Running", "conditions": .array(conditions)]
  return ["metadata": metadata, "spec": ["nodeName": .string(node)], "status": status]
}

/// A model with a clock, which takes objects as a watch delivers them.
struct Cluster {
  var model = KubeModel(
    apiServers: [1, 2].map { APIServerTarget(address: ServerAddress(host: "127.0.0.1", port: $0)) })
  var time = Timestamp(seconds: 1_800_000_000)

  init(nodes: [JSONValue] = [], pods: [JSONValue] = []) {
    list(.nodes, nodes)
    list(.pods, pods)
    list(.leases, [])
    list(.events, [])
  }

  var now: Int64 { time.milliseconds }
  var view: KubeView { page(NodeQuery()) }

  func page(_ query: NodeQuery) -> KubeView { model.view(query, at: now) }

  mutating func wait(seconds: Int64) { time = time.adding(seconds: seconds) }

  mutating func list(_ resource: WatchedResource, _ objects: [JSONValue]) {
    receive(resource, .replace(objects.map { PackedObject($0) }, resourceVersion: "1"))
  }

  mutating func put(_ resource: WatchedResource, _ object: JSONValue) {
    receive(resource, .put(PackedObject(object)))
  }

  mutating func remove(_ resource: WatchedResource, _ object: JSONValue) {
    receive(resource, .remove(PackedObject(object)))
  }

  mutating func receive(_ resource: WatchedResource, _ update: WatchUpdate) {
    let now = now
    for observation in Observation.all(in: update, of: resource) { model.apply(observation, at: now) }
  }
}
