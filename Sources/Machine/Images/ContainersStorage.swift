import Glibc
import Host
import Programs

/// The images that CRI-O shares with Podman (containers-storage.conf(5)). CRI-O cannot import one, so this runs `skopeo`.
package enum ContainersStorage {
  /// The built-in sandbox image also gets the name `sandboxImage`, unless an image has that name.
  package static func installBuiltInImages(sandboxImage: String?) async throws {
    let skopeo = Program("skopeo")
    guard skopeo.path != nil else {
      throw CommandFailure("with CRI-O that needs skopeo. Install its package.")
    }
    // skopeo takes no pipe, and only root can create a file in /run.
    let file = "/run/tern-images-\(getpid()).tar"
    try SmallFile.replace(file, with: BuiltInImages(await Busybox.load(from: ProgramDirectories.all)).archive)
    defer { unlink(file) }
    func copy(_ image: String, to name: String) async throws {
      let places = ["oci-archive:\(file):\(image)", "containers-storage:\(name)"]
      // The machine's policy is about signatures, which an image that was built a moment ago does not have.
      try await skopeo.run(["--insecure-policy", "copy", "--quiet"] + places)
    }
    for image in [BuiltInImages.pause, BuiltInImages.demo] { try await copy(image, to: image) }
    guard let name = sandboxImage, !name.contains("@"),
      (try? await skopeo.run(["inspect", "--raw", "containers-storage:\(name)"])) == nil
    else { return }
    try await copy(BuiltInImages.pause, to: name)
  }
}
