import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@testable import Kubelet

@Suite("The restart rule RestartAllContainers")
struct RestartRuleTests {
  private var pod: SteppedPod

  init() throws {
    let rules = """
      restartPolicyRules: [{action: Restart, exitCodes: {operator: In, values: [7]}},
        {action: RestartAllContainers, exitCodes: {operator: NotIn, values: [0]}}]
      """
    pod = try SteppedPod(
      """
      restartPolicy: Never,
      initContainers: [{name: proxy, image: app, restartPolicy: Always, \(rules)}, {name: setup, image: app}],
      containers: [{name: main, image: app, restartPolicy: Never, \(rules)},
        {name: other, image: app, lifecycle: {preStop: {exec: {command: [drain]}}}}]
      """)
    pod.run()
    pod.exit("setup", code: 0)
    pod.run()
    pod.writeStatus()
  }

  private var running: [String] { pod.worker.containers.filter(\.isRunning).map(\.container.name) }
  private var restartCounts: [Int] {
    (pod.status.initContainerStatuses + pod.status.containerStatuses).map(\.restartCount)
  }

  @Test(
    "given a matching exit, then all stop without hooks and start once more in order, also under a new kubelet",
    arguments: ["main", "proxy"], [false, true])
  mutating func restart(source: String, restartsKubelet: Bool) {
    let sandbox = pod.worker.runtime?.sandbox

    pod.exit(source, code: 42)

    #expect(pod.timeouts == [.seconds(2), .seconds(2)])
    #expect(pod.status.condition("AllContainersRestarting")?.status == .true)
    for _ in 1...2 {
      pod.writeStatus()
      if restartsKubelet { pod.restartKubelet() }
      pod.run()
      #expect(running == ["proxy", "setup"] && pod.status.phase == .running)
    }
    pod.exit("setup", code: 0)
    pod.run()
    #expect(running == ["proxy", "main", "other"] && restartCounts == [1, 1, 1, 1])
    #expect(pod.worker.runtime?.sandbox == sandbox)
    #expect(pod.status.condition("AllContainersRestarting")?.status == .false)
  }

  @Test("given an exit while another container is being created, then that runs too before all restart")
  func earlyExit() throws {
    var pod = try SteppedPod(
      """
      containers: [{name: main, image: app, restartPolicy: Never,
        restartPolicyRules: [{action: RestartAllContainers, exitCodes: {operator: In, values: [42]}}]},
        {name: other, image: app}]
      """)
    pod.run(until: "createContainer other")
    let creation = pod.perform()
    pod.run()

    pod.exit("main", code: 42)
    pod.deliver(RuntimeResult(creation.call, state: try #require(pod.worker.runtime)))
    pod.run()

    let statuses = pod.status.containerStatuses
    #expect(statuses.map(\.restartCount) == [1, 1] && statuses.allSatisfy { $0.state.running != nil })
    #expect(statuses.map(\.lastState.terminated?.exitCode) == [42, 143])
  }

  @Test("given an image that arrives while an init container runs again and fails, then its container waits")
  func lateImage() throws {
    let rule = """
      restartPolicy: Never,
      restartPolicyRules: [{action: RestartAllContainers, exitCodes: {operator: In, values: [42]}}]
      """
    var pod = try SteppedPod(
      """
      initContainers: [{name: setup, image: app, \(rule)}],
      containers: [{name: main, image: app, \(rule)}, {name: other, image: big, imagePullPolicy: IfNotPresent}]
      """)
    pod.run()
    pod.exit("setup", code: 0)
    pod.run(until: "pullImage other")
    var pull = pod.perform()
    pod.run()
    pod.exit("main", code: 42)
    pod.run()
    pull.state = try #require(pod.worker.runtime)
    pod.deliver(pull)

    pod.exit("setup", code: 42)
    pod.run()
    // The second restart has a back-off.
    pod.advance(seconds: 10)
    pod.run()

    #expect(pod.status.initContainerStatuses.map(\.restartCount) == [2])
    #expect(pod.worker.containers.last?.current == nil)
  }

  @Test("given an earlier rule that matches, then only that container restarts")
  mutating func firstRule() {
    pod.exit("main", code: 7)
    pod.run()

    #expect(restartCounts == [0, 0, 1, 0])
  }

  @Test("given a deletion, then the exits that it causes restart nothing")
  mutating func deletion() {
    pod.delete()
    pod.run()

    #expect(running.isEmpty && pod.status.phase == .failed)
  }
}
