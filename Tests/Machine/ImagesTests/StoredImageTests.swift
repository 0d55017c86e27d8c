import Testing

@testable import Images

@Suite struct StoredImageTests {
  private let images = StoredImage.all(
    in: """
      REF                           TYPE DIGEST   SIZE    PLATFORMS   LABELS
      docker.io/library/app:latest  oci  sha256:a 1.2 MiB linux/amd64 -
      sha256:1                      oci  sha256:a 1.2 MiB linux/amd64 -
      localhost/web:1               oci  sha256:b 3.0 KiB linux/amd64 -
      localhost/web:2               oci  sha256:b 3.0 KiB linux/amd64 -
      sha256:2                      oci  sha256:b 3.0 KiB linux/amd64 -
      example.com/db@sha256:c       oci  sha256:c 9.0 GiB linux/amd64 -
      sha256:3                      oci  sha256:c 9.0 GiB linux/amd64 -
      \(BuiltInImages.pause)        oci  sha256:d 1.0 MiB linux/amd64 -
      registry.k8s.io/pause:3.6     oci  sha256:d 1.0 MiB linux/amd64 -
      """)

  @Test func `each image is shown by its best names`() {
    #expect(
      StoredImage.shown(of: images).prefix(5).map(\.name) == [
        "docker.io/library/app:latest", "localhost/web:1", "localhost/web:2", "example.com/db@sha256:c",
        BuiltInImages.pause,
      ])
  }

  @Test(arguments: [
    ("app", ["docker.io/library/app:latest", "sha256:1"]), ("localhost/web:1", ["localhost/web:1"]),
    ("localhost/web", []),
  ])
  func `an image's aliases go with its last tag`(name: String, removed: [String]) throws {
    #expect(try StoredImage.removal(of: name, from: images) == removed)
  }

  @Test(arguments: ["host:5000/app:1", "host:5000/app:1@sha256:a"])
  func `an imported image gets the name that a pinned pod asks for`(name: String) {
    let names = StoredImage(name: name, digest: "sha256:a", size: "").importNames

    #expect(names == ["host:5000/app:1", "host:5000/app:1@sha256:a", "host:5000/app@sha256:a"])
    #expect(StoredImage(name: names[2], digest: "sha256:a", size: "").importNames == [])
  }

  @Test(arguments: [BuiltInImages.pause, "registry.k8s.io/pause:3.6"])
  func `the sandbox image stays`(name: String) {
    #expect(throws: (any Error).self) { try StoredImage.removal(of: name, from: images) }
  }
}
