import ControllerRuntime
import KubeObject
import Testing

@testable import NetworkPolicies

@Suite struct ProfileSwitchTests {
  private let fromClient = Connection(source: ip("10.0.2.3"), destination: ip("10.0.1.2"))

  private func admitting(_ apps: String) -> String {
    let selector = "{matchExpressions: [{key: app, operator: In, values: [\(apps)]}]}"
    return "podSelector: {}, ingress: [{from: [{podSelector: \(selector)}]}]"
  }

  @Test(arguments: [PeerIndex.Limits(), PeerIndex.Limits(stepWork: 1, stepAdditions: 1)])
  func `a peer that each version of a policy admits is never dropped`(limits: PeerIndex.Limits) throws {
    var harness = try guardedServer(limits: limits)
    try harness.addPod("second", 4, labels: "app: other", isLocal: false)
    harness.checkKernel = { [fromClient] in #expect($0.allows(fromClient)) }

    for steps in 0..<4 {
      try harness.addPolicy("web", admitting("client, other, v\(steps)"))
      harness.settle(steps: steps)
    }
    harness.settle()

    #expect(harness.allows("10.0.2.4", "10.0.1.2") && harness.time.uptime < ProfileSwitch.timeout)
    #expect(harness.kernel.sets.count == 2 && harness.watched.count { $0.hasPrefix("pods/a") } == 1)
  }

  @Test func `the cluster's first policy drops nothing that it allows`() throws {
    var harness = try PolicyHarness()
    harness.put("namespaces", try yaml("metadata: {name: a, labels: {n: a}}"))
    try harness.addPod("web", 2)
    try harness.addPod("client", 3, isLocal: false)
    harness.settle()
    harness.checkKernel = { [fromClient] in #expect($0.allows(fromClient)) }

    try harness.addPolicy(
      "web", "podSelector: {}, ingress: [{from: [{namespaceSelector: {matchLabels: {n: a}}}]}]")
    harness.settle()

    #expect(!harness.allows("10.0.2.9", "10.0.1.2") && harness.time.uptime < ProfileSwitch.timeout)
  }

  @Test func `peers that cannot be listed delay a change only briefly, and a new pod not at all`() throws {
    var harness = try guardedServer()
    harness.silent = ["pods"]

    try harness.addPolicy("web", admitting("other"))
    try harness.addPod("new", 5, labels: "app: web")
    harness.settle(steps: 1)
    #expect(harness.allows("10.0.2.3", "10.0.1.2") && !harness.allows("10.0.2.3", "10.0.1.5"))
    harness.settle()

    #expect(!harness.allows("10.0.2.3", "10.0.1.2") && harness.time.uptime == ProfileSwitch.timeout)
  }
}
