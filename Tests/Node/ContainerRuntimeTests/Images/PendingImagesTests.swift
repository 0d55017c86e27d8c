import Testing

@testable import ContainerRuntime

struct PendingImagesTests {
  @Test(arguments: [
    ("web", true), ("docker.io/team/app:2", true), ("team/app@sha256:00", true), ("web:1", false),
    ("team/app", false), ("localhost:5000/web", false), ("", false),
  ])
  func `a name means what it means in a pod`(image: String, isPending: Bool) {
    #expect(PendingImages(text: "docker.io/library/web:latest\nteam/app:2").contains(image) == isPending)
  }

  @Test func `an archive whose names are unknown may have any image`() {
    #expect(PendingImages(text: "web\n*").contains("other"))
  }
}
