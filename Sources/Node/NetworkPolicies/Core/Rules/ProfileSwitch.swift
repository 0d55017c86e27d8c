internal import KubeObject

/// Decides when a pod that has a network changes from one profile to the next.
///
/// The sets of a new selector are empty until its pods have been listed. A pod that got the new profile at once would
/// drop peers that both profiles admit. So it keeps the old one until the new one is ready, but at most for
/// `timeout`, since the change may also forbid something. A new pod has nothing to lose, and never waits.
struct ProfileSwitch: Sendable {
  /// A pod is open in a direction without an entry.
  typealias Profiles = [Direction: Profile]

  static let timeout = Duration.seconds(5)

  private var current: [PodAttachment: Profiles] = [:]
  /// Of the pods that wait.
  private var deadlines: [PodAttachment: Duration] = [:]

  var deadline: Duration? { deadlines.values.min() }

  /// The selectors of the profiles in force, each with the namespaces of their pods.
  var selectors: [PeerSelector: Set<String>] {
    var (selectors, seen) = ([PeerSelector: Set<String>](), [String: Set<Profile>]())
    for (attachment, profiles) in current {
      let namespace = attachment.pod.namespace
      for profile in profiles.values where seen[namespace, default: []].insert(profile).inserted {
        for selector in profile.allowances.compactMap(\.peers) {
          selectors[selector, default: []].insert(namespace)
        }
      }
    }
    return selectors
  }

  mutating func assumeOpen(_ attachments: [PodAttachment]) {
    for attachment in attachments { current[attachment] = [:] }
  }

  /// Takes what all pods should have, and returns what they get now.
  mutating func advance(
    to wanted: [PodAttachment: Profiles], at now: Duration, isReady: (Profile) -> Bool
  ) -> [PodAttachment: Profiles] {
    let (old, oldDeadlines) = (current, deadlines)
    (current, deadlines) = (wanted, [:])
    for (attachment, profiles) in wanted {
      let deadline = oldDeadlines[attachment] ?? now + Self.timeout
      guard let former = old[attachment], now < deadline else { continue }
      for (direction, profile) in profiles where profile != former[direction] && !isReady(profile) {
        current[attachment]?[direction] = former[direction]
        deadlines[attachment] = deadline
      }
    }
    return current
  }
}
