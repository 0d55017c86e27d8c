import Host

/// A name under which containerd has an image.
package struct StoredImage: Sendable, Equatable {
  package var name: String
  package var digest: String
  /// Of its compressed layers, as `ctr` prints it, such as `1.2 MiB`.
  package var size: String

  /// CRI gives each image further names: its ID, and its repository with the digest.
  private var isAlias: Bool { name.hasPrefix("sha256:") || name.contains("@") }

  /// The names that an imported image needs, in the order in which to add them.
  ///
  /// containerd looks up a pod's `NAME:TAG@DIGEST` as `NAME@DIGEST`, a name that only a pull creates. With just that, the
  /// kubelet would take the image for a pulled one, and might delete it. No pull creates `NAME:TAG@DIGEST` itself, so
  /// that name marks the import.
  var importNames: [String] {
    let parts = name.split(separator: "@").map(String.init)
    guard let tagged = parts.first, !name.hasPrefix("sha256:"), let colon = tagged.lastIndex(of: ":"),
      !tagged[colon...].contains("/")
    else { return [] }
    let digest = parts.dropFirst().first ?? digest
    return [tagged, "\(tagged)@\(digest)", "\(tagged[..<colon])@\(digest)"]
  }

  /// Reads the output of `ctr images list`.
  static func all(in listing: String) -> [StoredImage] {
    listing.split(separator: "\n").dropFirst().compactMap { line in
      let words = line.split(separator: " ").map(String.init)
      guard words.count >= 5 else { return nil }
      return StoredImage(name: words[0], digest: words[2], size: words[3] + " " + words[4])
    }
  }

  /// An alias is shown only for an image that has no better name, as after a pull by digest.
  static func shown(of images: [StoredImage]) -> [StoredImage] {
    let (tagged, named) = (
      Set(images.filter { !$0.isAlias }.map(\.digest)),
      Set(images.filter { !$0.name.hasPrefix("sha256:") }.map(\.digest))
    )
    return images.filter {
      !$0.isAlias || !($0.name.hasPrefix("sha256:") ? named : tagged).contains($0.digest)
    }
  }

  /// The names to delete so that `name` is gone, and with its last tag the image's data. Empty if there is no such
  /// image. A short name means what it means in a Pod.
  static func removal(of name: String, from images: [StoredImage]) throws(CommandFailure) -> [String] {
    guard
      let image = images.first(where: { $0.name == name })
        ?? images.first(where: { $0.name == qualified(name) })
    else { return [] }
    let same = images.filter { $0.digest == image.digest && $0 != image }
    guard !(same + [image]).contains(where: { $0.name == BuiltInImages.pause }) else {
      throw CommandFailure("\(image.name) is the sandbox image, without which no pod starts")
    }
    return [image.name] + (same.allSatisfy(\.isAlias) ? same.map(\.name) : [])
  }

  private static func qualified(_ name: String) -> String {
    let parts = name.split(separator: "/")
    let hasRegistry = parts.count > 1 && (parts[0] == "localhost" || parts[0].contains(where: ".:".contains))
    let prefix = hasRegistry ? "" : parts.count > 1 ? "docker.io/" : "docker.io/library/"
    return prefix + name + (parts.last?.contains(":") == true ? "" : ":latest")
  }
}
