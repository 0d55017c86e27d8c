package import MetricTypes
internal import Sharding

/// The `pod_security_*` counters.
package final class PodSecurityMetrics: Sendable {
  struct Subject: Hashable {
    let isPod: Bool
    let isUpdate: Bool
    let isEphemeral: Bool

    fileprivate var labels: String {
      #"request_operation="\#(isUpdate ? "update" : "create")",resource="\#(isPod ? "pod" : "controller")","#
        + #"subresource="\#(isEphemeral ? "ephemeralcontainers" : "")""#
    }
  }

  enum Event: Hashable {
    case evaluation(NamespacePolicy.Mode, SecurityProfile, isAllowed: Bool)
    case exemption
    case error
  }

  private struct Series: Hashable {
    let event: Event
    let subject: Subject
  }

  /// It stands for all later releases, so that labels can't make series without limit.
  private static let future = SecurityProfile.Version(minor: SecurityProfile.Version.current.minor + 1)

  private let counts = PerThread<[Series: UInt64]>([:])

  func count(_ event: Event, _ subject: Subject) {
    var event = event
    if case .evaluation(let mode, var profile, let isAllowed) = event, profile.version != .latest {
      if profile.version.minor > Self.future.minor { profile.version = Self.future }
      if profile.level == .privileged { profile.version = .latest }
      event = .evaluation(mode, profile, isAllowed: isAllowed)
    }
    counts.withOwn { $0[Series(event: event, subject: subject), default: 0] += 1 }
  }

  package func write(into text: inout MetricText) {
    var (evaluations, exemptions, errors): ([String: UInt64], [String: UInt64], [String: UInt64]) = (
      [:], [:], [:]
    )
    for (series, count) in counts.merged(by: { $0.merge($1, uniquingKeysWith: +) }) {
      let labels = series.subject.labels
      switch series.event {
      case .exemption: exemptions[labels] = count
      case .error: errors[#"fatal="false","# + labels] = count
      case .evaluation(let mode, let profile, let isAllowed):
        let version = profile.version == Self.future ? "future" : profile.version.description
        let decision = #"decision="\#(isAllowed ? "allow" : "deny")",mode="\#(mode)","#
        evaluations[
          #"\#(decision)policy_level="\#(profile.level)",policy_version="\#(version)",\#(labels)"#] = count
      }
    }
    func family(_ name: String, _ help: String, _ samples: [String: UInt64]) {
      text.family(name, .counter, help)
      for (labels, count) in samples.sorted(by: { $0.key < $1.key }) {
        text.sample(name, labels, Double(count))
      }
    }
    family("pod_security_evaluations_total", "Evaluations of pods and pod templates.", evaluations)
    family("pod_security_exemptions_total", "Requests that were exempt from Pod Security.", exemptions)
    family("pod_security_errors_total", "Evaluations in namespaces with invalid labels.", errors)
  }
}
