import Addons

extension FuzzTarget {
  /// A record that cannot be read stops all add-ons, so whatever a master accepts must open again.
  static let addon = FuzzTarget(name: "addon", maxBytes: 2048) { bytes in
    guard let manifest = try? Manifest(bytes) else { return }
    try check(Manifest.unpack(manifest.packed)?.isEmpty == false, "a manifest that does not open again")
  } seeds: {
    [
      (
        "secret",
        Array("--- {apiVersion: v1, kind: Secret, metadata: {name: a}, stringData: {b: c}}\n---\n".utf8)
      )
    ]
  }
}
