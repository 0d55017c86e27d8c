import KubeTypes
import Testing

@testable import PolicyControllers

@Suite("Scaling behavior")
struct ScalingHistoryTests {
  private func spec(_ behavior: String) throws -> HorizontalPodAutoscalerSpec {
    HorizontalPodAutoscalerSpec(try yaml("{minReplicas: 2, maxReplicas: 100, behavior: \(behavior)}"))
  }

  private static let policies =
    "policies: [{type: Pods, value: 4, periodSeconds: 60}, {type: Percent, value: 50, periodSeconds: 60}]"

  @Test(
    "the policies limit a change from 15 replicas",
    arguments: [
      ("null", 99, 30, "ScaleUpLimit"), ("null", 0, 2, "TooFewReplicas"),
      ("null", 20, 20, "DesiredWithinRange"),
      ("{scaleUp: {\(policies)}}", 99, 23, "ScaleUpLimit"),
      ("{scaleUp: {selectPolicy: Min, \(policies)}}", 99, 19, "ScaleUpLimit"),
      ("{scaleDown: {\(policies)}}", 1, 7, "ScaleDownLimit"),
      ("{scaleDown: {selectPolicy: Min, \(policies)}}", 1, 11, "ScaleDownLimit"),
      ("{scaleDown: {selectPolicy: Disabled, \(policies)}}", 1, 15, "ScaleDownLimit"),
      (
        "{scaleUp: {policies: [{type: Percent, value: 2147483647, periodSeconds: 1}]}}", 999, 100,
        "TooManyReplicas"
      ),
    ] as [(String, Int, Int, String)])
  func limits(_ behavior: String, _ desired: Int, _ replicas: Int, _ reason: String) throws {
    let verdict = ScalingHistory(replicas: 15, at: .zero).limit(
      desired, current: 15, spec: try spec(behavior), at: .zero)
    #expect(verdict.replicas == replicas && verdict.reason == reason)
  }

  @Test("earlier changes use up a policy's period")
  func period() throws {
    let spec = try spec("{scaleUp: {policies: [{type: Pods, value: 4, periodSeconds: 60}]}}")
    var history = ScalingHistory(replicas: 10, at: .zero)

    history.recordChange(by: 3, at: .zero)

    #expect(history.limit(50, current: 13, spec: spec, at: .seconds(59)).replicas == 14)
    #expect(history.limit(50, current: 13, spec: spec, at: .seconds(60)).replicas == 17)
  }

  @Test("the window for scaling up takes the lowest recent recommendation")
  func stabilization() throws {
    let behavior = try spec("{scaleUp: {stabilizationWindowSeconds: 60}}").behavior
    var history = ScalingHistory(replicas: 5, at: .zero)

    let verdicts = [(30, 8), (70, 20), (100, 30)].map { seconds, desired in
      history.stabilize(
        desired, current: 5, behavior: behavior, defaultWindow: .seconds(300), at: .seconds(seconds))
    }

    #expect(verdicts.map(\.replicas) == [5, 8, 20] && verdicts[0].reason == "ScaleUpStabilized")
  }
}
