internal import PodEnvironment

/// The images that `tern node` is still importing.
struct PendingImages {
  /// A name on each line, or `*` for any image.
  let text: String

  /// Digests are not known before the import, so a name with one matches its whole repository.
  func contains(_ image: String) -> Bool {
    text.split(separator: "\n").map(String.init).contains { name in
      guard name != "*" else { return true }
      return RegistryKeyring.repository(of: name) == RegistryKeyring.repository(of: image)
        && (image.contains("@") || Self.tag(of: name) == Self.tag(of: image))
    }
  }

  private static func tag(of name: String) -> Substring? {
    ImageReference(String(name.prefix { $0 != "@" }))?.text.split(separator: ":").last
  }
}
