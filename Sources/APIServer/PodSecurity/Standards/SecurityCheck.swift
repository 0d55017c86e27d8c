/// One control of the Pod Security Standards (KEP-2579), with the minor releases in which it applies.
struct SecurityCheck: Sendable {
  typealias Run = @Sendable (PodUnderReview, _ release: Int) -> Violation?

  let run: Run
  let releases: ClosedRange<Int>
  /// The release from which a control of the restricted level takes the place of this one.
  let replacedIn: Int?

  private init(_ run: @escaping Run, since: Int = 0, through: Int = .max, replacedIn: Int? = nil) {
    self.run = run
    releases = since...through
    self.replacedIn = replacedIn
  }

  static let baseline: [SecurityCheck] = [
    SecurityCheck(BaselineChecks.appArmor),
    SecurityCheck(BaselineChecks.capabilities, replacedIn: 22),
    SecurityCheck(BaselineChecks.hostNamespaces),
    SecurityCheck(BaselineChecks.hostPaths, replacedIn: 0),
    SecurityCheck(BaselineChecks.hostPorts),
    SecurityCheck(BaselineChecks.probeHosts, since: 34),
    SecurityCheck(BaselineChecks.privileged),
    SecurityCheck(BaselineChecks.procMount, replacedIn: 35),
    SecurityCheck(BaselineChecks.seLinux),
    SecurityCheck(BaselineChecks.seccompAnnotations, through: 18),
    SecurityCheck(BaselineChecks.seccomp, since: 19, replacedIn: 19),
    SecurityCheck(BaselineChecks.sysctls),
    SecurityCheck(BaselineChecks.hostProcess),
  ]

  static let restricted: [SecurityCheck] = baseline.compactMap(\.untilReplaced) + additions

  private static let additions: [SecurityCheck] = [
    SecurityCheck(RestrictedChecks.privilegeEscalation, since: 8),
    SecurityCheck(RestrictedChecks.capabilities, since: 22),
    SecurityCheck(RestrictedChecks.procMount, since: 35),
    SecurityCheck(RestrictedChecks.volumeTypes),
    SecurityCheck(RestrictedChecks.runAsNonRoot),
    SecurityCheck(RestrictedChecks.runAsUser, since: 23),
    SecurityCheck(RestrictedChecks.seccomp, since: 19),
  ]

  private var untilReplaced: SecurityCheck? {
    guard let replacedIn else { return self }
    guard replacedIn > releases.lowerBound else { return nil }
    return SecurityCheck(run, since: releases.lowerBound, through: replacedIn - 1)
  }
}
