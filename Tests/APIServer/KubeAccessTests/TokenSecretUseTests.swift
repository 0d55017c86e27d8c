import KubeObject
import Testing

@testable import KubeAccess

@Suite struct TokenSecretUseTests {
  @Test(arguments: [
    ("u", "", true), ("u", "2027-01-14", true), ("u", "2027-01-15", false), ("u", "2027-01-16", false),
    ("other", "", false),
  ])
  func `a Secret is labelled once a day`(uid: String, day: String, isLabelled: Bool) {
    let label = "kubernetes.io/legacy-token-last-used"
    let use = TokenSecretUse(namespace: "dev", name: "s", uid: "u", time: Timestamp(seconds: 1_800_000_000))
    var secret = Cluster.object("s", "dev", uid: uid)
    if !day.isEmpty { secret.set("metadata", "labels", label, to: .string(day)) }

    let written = use.recorded(in: secret)?.string(at: "metadata", "labels", label)

    #expect(written == (isLabelled ? "2027-01-15" : nil))
  }
}
