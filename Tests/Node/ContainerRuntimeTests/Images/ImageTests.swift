import CRI
import Kubelet
import Testing

@testable import ContainerRuntime

@Suite struct ImageReferenceTests {
  @Test(arguments: [
    "a:1", "Registry.example:5000/a/b__c-d.e:V_1", "[::1]:5000/a:1",
    "a@sha256:" + String(repeating: "0", count: 64),
  ])
  func `a complete name stays`(name: String) { #expect(ImageReference(name)?.text == name) }

  @Test(arguments: ["a", "localhost:5000/a"])
  func `the default tag is latest`(name: String) { #expect(ImageReference(name)?.text == name + ":latest") }

  @Test(arguments: ["", "A", "a:", "a/", "/a", "a b", "a..b", "a@sha256:12", "a:-1", "http://a/b", "@", "é"])
  func `a malformed name is refused`(name: String) { #expect(ImageReference(name) == nil) }
}

@Suite struct ImageCollectorTests {
  private func image(_ id: String, registry: String = "r.example", isPulled: Bool = true) -> CRIImage {
    var image = CRIImage()
    image.id = id
    image.repoTags = ["\(registry)/\(id):1"]
    image.repoDigests = isPulled ? ["\(registry)/\(id)@sha256:0"] : []
    return image
  }

  @Test func `only old and unused images that can be pulled again go, least recently used first`() {
    var collector = ImageCollector(minimumAge: .seconds(120))
    var images = ["earlier", "never", "running", "sandbox", "pinned", "found"].map { image($0) }
    images[4].pinned = true
    images += [image("local", registry: "localhost"), image("imported", isPulled: false)]
    images.append(image("marked"))
    images[8].repoDigests.append("r.example/marked:1@sha256:0")
    var container = CRIContainer()
    container.imageRef = "running"
    collector.observe(images, at: .seconds(1))
    collector.use("earlier", at: .seconds(10))
    images.append(image("young"))
    collector.observe(images, at: .seconds(900))
    collector.use("found", at: .seconds(990))

    let candidates = collector.candidates(
      images, containers: [container], sandboxImageID: "sandbox", at: .seconds(1000))

    #expect(candidates.map(\.id) == ["never", "earlier"])
    let idle = ["never", "earlier", "young", "running"].map { collector.idleTime(of: $0, at: .seconds(1000)) }
    #expect(idle.map(\.components.seconds) == [999, 990, 100, 0])
    let afterRemoval = collector.candidates(
      images, containers: [], sandboxImageID: "sandbox", at: .seconds(1001))
    #expect(afterRemoval.map(\.id) == ["never", "earlier", "running"])
  }

  @Test func `an image that a container mounts is in use`() {
    var collector = ImageCollector(minimumAge: .zero)
    let images = ["a", "b", "c"].map { image($0) }
    var container = CRIContainer()
    container.annotations[RuntimeLabels.volumeImages] = "a,c"
    collector.observe(images, at: .seconds(1))

    let candidates = collector.candidates(
      images, containers: [container], sandboxImageID: nil, at: .seconds(999))

    #expect(candidates.map(\.id) == ["b"])
  }

  @Test(arguments: [(160, 85, 0), (150, 85, 50), (0, 85, 200), (0, 100, 0)])
  func `the thresholds say how much to free`(available: Int, high: Int, expected: Int) {
    let disk = ResourceUsage.FileSystem(
      capacityBytes: 1000, availableBytes: available, usedBytes: 0, inodes: 0, inodesFree: 0)
    #expect(ImageCollector.bytesToFree(of: disk, highPercent: high, lowPercent: 80) == expected)
  }
}
