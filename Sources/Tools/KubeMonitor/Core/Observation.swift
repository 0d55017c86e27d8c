internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

enum WatchedResource: String, CaseIterable, Sendable {
  case nodes
  case pods
  case leases
  case events

  var subscription: Subscription {
    switch self {
    case .nodes: Subscription(Node.resource)
    case .pods: Subscription(Pod.resource, fieldSelector: "status.phase!=Succeeded,status.phase!=Failed")
    case .leases: Subscription(Lease.resource, namespace: "kube-system")
    case .events: Subscription(Event.resource)
    }
  }
}

/// A watch update, reduced to the fields that are shown. The model never sees a whole object.
enum Observation: Sendable {
  enum Change<Record: Sendable>: Sendable {
    case replace([Record])
    case put(Record)
    case remove(Record)
  }

  case nodes(Change<NodeRecord>)
  case pods(Change<PodRecord>)
  case leases(Change<LeaseRecord>)
  case events([EventRecord])
  /// The resource has been listed, and its watch is open.
  case connected(WatchedResource)
  case disconnected(WatchedResource, APIStatus)

  static func all(in update: WatchUpdate, of resource: WatchedResource) -> [Observation] {
    switch update {
    case .bookmark, .synchronized:
      return []
    case .connected:
      return [.connected(resource)]
    case .disconnected(let status):
      return [.disconnected(resource, status)]
    case .replace(let objects, _):
      return [list(objects, of: resource), .connected(resource)]
    case .put(let object):
      return [change(object, of: resource, isRemoved: false)]
    case .remove(let object):
      // An Event that has expired is still the latest news.
      return resource == .events ? [] : [change(object, of: resource, isRemoved: true)]
    }
  }

  private static func list(_ objects: [PackedObject], of resource: WatchedResource) -> Observation {
    switch resource {
    case .nodes:
      return .nodes(.replace(objects.map { NodeRecord(Node($0)) }))
    case .pods:
      return .pods(.replace(objects.compactMap { Pod($0).isTerminal ? nil : PodRecord(Pod($0)) }))
    case .leases:
      return .leases(.replace(objects.map { LeaseRecord(Lease($0)) }))
    case .events:
      let timed = objects.lazy.map { (time: EventRecord.time(of: Event($0)), object: $0) }
      let newest = timed.smallest(KubeView.maxEvents) { $0.time > $1.time }
      return .events(newest.reversed().map { EventRecord(Event($0.object)) })
    }
  }

  private static func change(
    _ object: PackedObject, of resource: WatchedResource, isRemoved: Bool
  ) -> Observation {
    switch resource {
    case .nodes:
      let node = NodeRecord(Node(object))
      return .nodes(isRemoved ? .remove(node) : .put(node))
    case .pods:
      let pod = PodRecord(Pod(object))
      return .pods(isRemoved || Pod(object).isTerminal ? .remove(pod) : .put(pod))
    case .leases:
      let lease = LeaseRecord(Lease(object))
      return .leases(isRemoved ? .remove(lease) : .put(lease))
    case .events:
      return .events([EventRecord(Event(object))])
    }
  }
}
