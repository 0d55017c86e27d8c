/// A level of the Pod Security Standards, as one release of Kubernetes defined it.
struct SecurityProfile: Hashable, Sendable, CustomStringConvertible {
  enum Level: String, CaseIterable, Comparable {
    case privileged, baseline, restricted

    static let expectation = "must be one of privileged, baseline, restricted"

    static func < (one: Level, other: Level) -> Bool {
      one != other && (one == .privileged || other == .restricted)
    }
  }

  /// The minor version of a release 1.x, or `latest`.
  struct Version: Hashable, CustomStringConvertible {
    static let latest = Version(minor: .max)
    /// The release whose standards this module has.
    static let current = Version(minor: 36)
    static let expectation = #"must be "latest" or "v1.x""#

    let minor: Int

    init(minor: Int) { self.minor = minor }

    init?(_ text: String) {
      guard let minor = text == "latest" ? Int.max : Int(text.dropFirst(3)), minor >= 0 else { return nil }
      self.minor = minor
      // This refuses another prefix, a sign and leading zeros.
      guard description == text else { return nil }
    }

    var description: String { self == .latest ? "latest" : "v1.\(minor)" }
  }

  var level = Level.privileged
  var version = Version.latest

  var description: String { "\(level.rawValue):\(version)" }

  /// Returns what the pod violates, in the order in which kube-apiserver reports it.
  func violations(of pod: PodUnderReview) -> [Violation] {
    guard level != .privileged else { return [] }
    let checks = level == .baseline ? SecurityCheck.baseline : SecurityCheck.restricted
    return checks.compactMap { check in
      guard check.releases.contains(version.minor) else { return nil }
      return check.run(pod, version.minor)
    }
  }
}

/// One control of the standards that a pod does not meet.
struct Violation: Sendable {
  let reason: String
  let detail: String

  init(_ reason: String, _ detail: String) {
    self.reason = reason
    self.detail = detail
  }
}

extension [Violation] {
  var reasons: String { map(\.reason).joined(separator: ", ") }
  var details: String { map { "\($0.reason) (\($0.detail))" }.joined(separator: ", ") }
}
