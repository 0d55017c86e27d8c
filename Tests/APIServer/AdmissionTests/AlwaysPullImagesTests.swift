import KubeAccess
import KubeObject
import KubeSchema
import Testing

@testable import Admission

struct AlwaysPullImagesTests {
  private let cluster = Cluster(enabling: [.alwaysPullImages])
  private let stored = pod(
    "web",
    [
      "serviceAccountName": "default", "containers": [Self.container("a")],
      "initContainers": [Self.container("b")],
    ])

  private static func container(_ name: JSONValue) -> JSONValue {
    ["name": name, "image": name, "imagePullPolicy": "Never"]
  }

  private func policies(_ pod: JSONValue) -> [String] {
    ["containers", "initContainers", "ephemeralContainers"].flatMap { pod.array(at: "spec", $0) }.map {
      $0.string(at: "imagePullPolicy")
    }
  }

  @Test func `a new pod pulls all its images, but only with the plugin`() async throws {
    var new = stored
    new.set("spec", "volumes", to: [["name": "v", "image": ["reference": "c", "pullPolicy": "Never"]]])

    let admitted = try await cluster.write(new, .pods)

    #expect(policies(admitted) == ["Always", "Always"])
    #expect(admitted.array(at: "spec", "volumes")[0].string(at: "image", "pullPolicy") == "Always")
    #expect(policies(try await Cluster().write(new, .pods)) == ["Never", "Never"])
  }

  @Test func `an older pod is left alone until it gets a new image`() async throws {
    var (changed, debugged) = (stored, stored)
    changed.set("spec", "containers", to: [Self.container("c")])
    debugged.set("spec", "ephemeralContainers", to: [Self.container("c")])

    #expect(policies(try await cluster.write(stored, .pods, old: stored)) == ["Never", "Never"])
    #expect(policies(try await cluster.write(changed, .pods, old: stored)) == ["Always", "Always"])
    debugged = try await cluster.write(debugged, .pods, old: stored, subresource: "ephemeralcontainers")
    #expect(policies(debugged) == ["Never", "Never", "Always"])
  }

  @Test func `a policy that a webhook has set back is refused`() async throws {
    let request = try Cluster.request(.create, .pods, stored, old: nil, by: UserInfo(name: "ann"))

    let error = await #expect(throws: APIStatus.self) {
      try await AlwaysPullImages().validate(stored, request)
    }

    #expect(error?.message.contains("spec.initContainers[0].imagePullPolicy: Unsupported value") == true)
  }
}
