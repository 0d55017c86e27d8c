/// What the dashboard shows of Kubernetes. Its size does not depend on the size of the cluster.
///
/// Times are milliseconds since 1970. Strings come from users: they are cut to a limit, but not escaped.
package struct KubeView: Codable, Equatable, Sendable {
  package enum State: String, Codable, Sendable {
    /// The first lists have not all arrived, and nothing has failed.
    case connecting
    case live
    /// Some resources cannot be read, and keep their last state.
    case partial
    /// Nothing is known to be current.
    case stale
  }

  /// Why a part of the view may be out of date.
  package struct Problem: Codable, Equatable, Sendable {
    package enum Reason: String, Codable, Sendable {
      case unreachable
      case unauthorized
      case forbidden
      case notReady
      case failed
    }

    /// The name of a resource, or `readyz`.
    package var resource: String
    package var reason: Reason
    package var message: String
    package var since: Int64
  }

  package struct APIServer: Codable, Equatable, Sendable {
    package enum State: String, Codable, Sendable {
      /// It has not been probed yet, or it refused the credentials.
      case unknown
      case ready
      case notReady
      case unreachable
    }

    package var name: String?
    package var address: String
    package var state: State
    /// Why it is not ready.
    package var message: String?
  }

  /// A role of which one instance is active at a time.
  package struct Component: Codable, Equatable, Sendable {
    package var role: String
    /// How often the Lease has changed its holder.
    package var transitions: Int
    /// If this is false, there may be standbys that cannot be seen.
    package var standbysKnown: Bool
    package var instances: [Instance]
  }

  package struct Instance: Codable, Equatable, Sendable {
    package enum State: String, Codable, Sendable {
      case active
      case standby
      case stopped
      /// It is the holder of the Lease, but no longer renews it.
      case expired
      /// The Lease cannot be read.
      case unknown
    }

    package var name: String
    package var state: State
    /// When an active instance acquired the Lease.
    package var since: Int64?
  }

  /// Pods that have finished are not counted.
  package struct Totals: Codable, Equatable, Sendable {
    package var nodes: Int
    package var readyNodes: Int
    package var pods: Int
    package var readyPods: Int
    package var unscheduledPods: Int
  }

  /// The query that selected `nodes`, and the number of nodes that match its filter.
  package struct NodePage: Codable, Equatable, Sendable {
    package var filter: String
    package var offset: Int
    package var limit: Int
    package var matching: Int
  }

  package struct Node: Codable, Equatable, Sendable {
    package var name: String
    package var ready: Bool
    package var unschedulable: Bool
    /// `avoided` or `lost`, if other nodes find it silent.
    package var silence: String?
    /// Why it is not ready.
    package var message: String?
    package var podCount: Int
    package var readyPodCount: Int
    /// At most `KubeView.maxPodsPerNode` of them.
    package var pods: [Pod]
  }

  package struct Pod: Codable, Equatable, Sendable {
    package var namespace: String
    package var name: String
    package var phase: String
    package var ready: Bool
    package var terminating: Bool
    /// The node of the pod that this one replaced within the last minute.
    package var movedFrom: String?
  }

  /// A pod was lost or evicted, and its controller's replacement was bound to another node.
  package struct Move: Codable, Equatable, Sendable {
    /// Each move has a higher one than the last.
    package var id: Int
    package var time: Int64
    package var namespace: String
    /// The controller, as `Kind/name`.
    package var owner: String
    package var fromPod: String
    package var toPod: String
    package var fromNode: String
    package var toNode: String
  }

  package struct Event: Codable, Equatable, Sendable {
    package var time: Int64
    package var type: String
    package var reason: String
    package var namespace: String
    /// What it is about, as `Kind/name`.
    package var object: String
    package var message: String
    package var count: Int
  }

  package static let maxPodsPerNode = 24
  package static let maxInstances = 16
  package static let maxMoves = 50
  package static let maxEvents = 50

  package var state: State
  /// When the oldest of the problems began.
  package var staleSince: Int64?
  package var problems: [Problem]
  package var apiServers: [APIServer]
  package var components: [Component]
  package var totals: Totals
  package var nodePage: NodePage
  /// Those that are not ready or silent come first, then those that changed within the last minute.
  package var nodes: [Node]
  /// At most `maxPodsPerNode` of the pods without a node.
  package var unscheduled: [Pod]
  /// The newest comes first.
  package var moves: [Move]
  /// The newest comes first.
  package var events: [Event]
}
