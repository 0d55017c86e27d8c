import KubeObject
import PKI

/// The two images that Tern builds itself, so that a cluster needs no registry. The same busybox always gives
/// the same digests.
package struct BuiltInImages: Sendable {
  /// The image of pod sandboxes.
  package static let pause = "localhost/tern-pause:latest"
  /// A web server on port 8080 that responds with the name of its pod.
  package static let demo = "localhost/tern-demo:latest"

  /// As process 1, a shell reaps orphans, but it ends on SIGTERM only with a trap.
  private static let pauseScript = """
    #!/bin/sh
    trap 'exit 0' TERM INT
    while :; do
      sleep 2147483647 &
      wait
    done

    """
  private static let demoScript = """
    #!/bin/sh
    trap 'echo stopping; exit 0' TERM INT
    echo "$(hostname) is serving on port 8080"
    httpd -f -v -p 8080 -h /www &
    wait $!

    """

  #if arch(arm64)
    private static let architecture = "arm64"
  #else
    private static let architecture = "amd64"
  #endif

  private var blobs: [(digest: String, bytes: [UInt8])] = []
  private var index: [JSONValue] = []
  /// The digest of each image's manifest.
  private(set) var digests: [String: String] = [:]

  init(_ busybox: Busybox) {
    let layer = addBlob(Self.layer(busybox), type: "application/vnd.oci.image.layer.v1.tar")
    addImage(Self.pause, layer: layer, ["Cmd": ["/pause"]])
    addImage(Self.demo, layer: layer, ["Cmd": ["/bin/tern-demo"], "ExposedPorts": ["8080/tcp": [:]]])
  }

  /// Both images in the OCI image layout.
  var archive: [UInt8] {
    var archive = TarArchive()
    archive.addFile("oci-layout", (["imageLayoutVersion": "1.0.0"] as JSONValue).encodedSorted())
    archive.addFile(
      "index.json", (["schemaVersion": 2, "manifests": .array(index)] as JSONValue).encodedSorted())
    for blob in blobs { archive.addFile("blobs/sha256/" + blob.digest, blob.bytes) }
    return archive.bytes
  }

  private static func layer(_ busybox: Busybox) -> [UInt8] {
    var layer = TarArchive()
    for directory in ["bin", "etc", "root", "usr", "var", "www"] { layer.addDirectory(directory) }
    layer.addDirectory("tmp", mode: 0o1777)
    layer.addLink("usr/bin", to: "../bin")
    layer.addFile("bin/busybox", busybox.executable, mode: 0o755)
    for applet in Set(busybox.applets).sorted() where applet != "busybox" && applet.utf8.count < 90 {
      layer.addLink("bin/" + applet, to: "busybox")
    }
    layer.addFile("etc/passwd", Array("root:x:0:0::/root:/bin/sh\nnobody:x:65534:65534::/:/bin/false\n".utf8))
    layer.addFile("etc/group", Array("root:x:0:\nnogroup:x:65534:\n".utf8))
    layer.addFile("pause", Array(pauseScript.utf8), mode: 0o755)
    layer.addFile("bin/tern-demo", Array(demoScript.utf8), mode: 0o755)
    // The runtime provides this file, so the server works as any user and on a read-only root.
    layer.addLink("www/index.html", to: "/etc/hostname")
    return layer.bytes
  }

  private mutating func addImage(_ name: String, layer: JSONValue, _ settings: JSONValue) {
    var settings = settings
    settings.set("Env", to: ["PATH=/bin"])
    let config: JSONValue = [
      "architecture": .string(Self.architecture), "os": "linux", "config": settings,
      "rootfs": ["type": "layers", "diff_ids": [layer.value(at: "digest")]],
    ]
    let type = "application/vnd.oci.image.manifest.v1+json"
    let manifest: JSONValue = [
      "schemaVersion": 2, "mediaType": .string(type), "layers": [layer],
      "config": addBlob(config.encodedSorted(), type: "application/vnd.oci.image.config.v1+json"),
    ]
    var descriptor = addBlob(manifest.encodedSorted(), type: type)
    for key in ["io.containerd.image.name", "org.opencontainers.image.ref.name"] {
      descriptor.set("annotations", key, to: .string(name))
    }
    index.append(descriptor)
    digests[name] = descriptor.string(at: "digest")
  }

  /// Returns its descriptor.
  private mutating func addBlob(_ bytes: [UInt8], type: String) -> JSONValue {
    let digest = Hex.encode(SHA256.hash(bytes))
    blobs.append((digest, bytes))
    return [
      "mediaType": .string(type), "digest": .string("sha256:" + digest),
      "size": .number(JSONNumber(bytes.count)),
    ]
  }
}
