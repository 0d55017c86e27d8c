/// Which of the node's images a pod may use without showing that it could pull them (KEP-2535).
package struct ImageVerification: Sendable {
  package enum Policy: String, CaseIterable, Sendable {
    case neverVerify = "NeverVerify"
    case neverVerifyPreloadedImages = "NeverVerifyPreloadedImages"
    case neverVerifyAllowlistedImages = "NeverVerifyAllowlistedImages"
    case alwaysVerify = "AlwaysVerify"
  }

  package var policy = Policy.neverVerifyPreloadedImages
  /// Names without tag and digest, or prefixes that end in `/*`.
  package var allowlist: [String] = []

  /// Why these settings are invalid, in the terms of the configuration file.
  package var problem: String? {
    let key = "preloadedImagesVerificationAllowlist"
    guard allowlist.isEmpty || policy == .neverVerifyAllowlistedImages else {
      return "\(key) needs imagePullCredentialsVerificationPolicy: NeverVerifyAllowlistedImages"
    }
    for pattern in allowlist {
      let example = pattern.hasSuffix("/*") ? String(pattern.dropLast()) + "a" : pattern
      guard ImageReference(example)?.name != example else { continue }
      return
        "\(key): \(pattern.debugDescription) must be an image's name without tag and digest, or end in /*"
    }
    return nil
  }

  func exempts(_ image: String, isPreloaded: Bool) -> Bool {
    switch policy {
    case .neverVerify: return true
    case .neverVerifyPreloadedImages: return isPreloaded
    case .alwaysVerify: return false
    case .neverVerifyAllowlistedImages:
      guard let name = ImageReference(image)?.name else { return false }
      return allowlist.contains { $0.hasSuffix("/*") ? name.hasPrefix($0.dropLast()) : name == $0 }
    }
  }
}
