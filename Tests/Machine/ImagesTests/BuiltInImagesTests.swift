import KubeObject
import PKI
import Testing

@testable import Images

@Suite("The built-in images")
struct BuiltInImagesTests {
  private let busybox = Busybox(executable: Array("binary".utf8), applets: ["sh", "busybox", "httpd"])

  /// The content of each entry, by name. Checks each header's checksum.
  private func entries(of archive: [UInt8]) throws -> [String: [UInt8]] {
    func text(_ field: ArraySlice<UInt8>) -> String {
      String(decoding: field.prefix { $0 != 0 }, as: UTF8.self)
    }
    var entries: [String: [UInt8]] = [:]
    var offset = 0
    while archive[offset] != 0 {
      var header = Array(archive[offset..<offset + 512])
      let checksum = Int(text(header[148..<156]), radix: 8)
      header.replaceSubrange(148..<156, with: "        ".utf8)
      #expect(checksum == header.map(Int.init).reduce(0, +))
      let size = try #require(Int(text(header[124..<136]), radix: 8))
      offset += 512
      entries[text(header[..<100])] = Array(archive[offset..<offset + size])
      offset += (size + 511) / 512 * 512
    }
    #expect(archive.count == offset + 1024)
    return entries
  }

  @Test("given one busybox, then the order of its applets changes no byte")
  func determinism() {
    var other = busybox
    other.applets.reverse()

    #expect(BuiltInImages(busybox).archive == BuiltInImages(other).archive)
  }

  @Test("given the archive, then its index leads to both images, and each blob has its digest as its name")
  func layout() throws {
    let files = try entries(of: BuiltInImages(busybox).archive)
    func blob(_ descriptor: JSONValue) throws -> [UInt8] {
      let digest = String(descriptor.string(at: "digest").dropFirst("sha256:".count))
      let bytes = try #require(files["blobs/sha256/" + digest])
      #expect(Hex.encode(SHA256.hash(bytes)) == digest)
      return bytes
    }

    let images = try JSONValue.parse(try #require(files["index.json"])).array(at: "manifests")

    let names = images.map { $0.string(at: "annotations", "io.containerd.image.name") }
    #expect(names == [BuiltInImages.pause, BuiltInImages.demo])
    for image in images {
      let manifest = try JSONValue.parse(try blob(image))
      let command = try JSONValue.parse(try blob(manifest.value(at: "config"))).strings(at: "config", "Cmd")
      let layer = try entries(of: try blob(manifest.array(at: "layers")[0]))
      #expect(layer["bin/busybox"] == busybox.executable)
      #expect(layer[String(command[0].dropFirst())]?.isEmpty == false)
    }
  }

  @Test("given an ELF file, then it is static unless it names an interpreter or is cut off")
  func linkage() {
    var file = [UInt8](repeating: 0, count: 64 + 2 * 56)
    file.replaceSubrange(0..<6, with: [0x7F, 0x45, 0x4C, 0x46, 2, 1])
    (file[32], file[54], file[56]) = (64, 56, 2)
    var dynamic = file
    dynamic[64 + 56] = 3

    #expect(Busybox.isStatic(file))
    #expect(!Busybox.isStatic(dynamic))
    #expect(!Busybox.isStatic(Array(file.prefix(100))))
    #expect(!Busybox.isStatic(Array("#!/bin/sh".utf8)))
  }
}
