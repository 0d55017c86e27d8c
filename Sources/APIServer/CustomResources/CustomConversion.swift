package import KubeObject
package import KubePatch
internal import KubeSchema

/// A CRD's `spec.conversion.webhook`.
package struct ConversionWebhook: Sendable {
  /// The URL or Service, and the CA bundle.
  package let clientConfig: JSONValue
  /// The versions of ConversionReview that the webhook takes, the preferred one first.
  package let reviewVersions: [String]

  /// Returns nil for a CRD with the strategy None.
  init?(spec: JSONValue) {
    guard spec.at("conversion", "strategy")?.string == "Webhook" else { return nil }
    clientConfig = spec.at("conversion", "webhook", "clientConfig") ?? [:]
    let versions = spec.at("conversion", "webhook", "conversionReviewVersions")?.array ?? []
    reviewVersions = versions.compactMap(\.string)
  }
}

/// The part of converting between versions that needs no webhook.
extension CustomVersion {
  package var webhook: ConversionWebhook? { storage.webhook }

  /// The place of a version in the CRD, served or not.
  package func index(ofVersion name: String) -> Int? { storage.names.firstIndex(of: name) }

  package func mergeSchema(ofVersion name: String) -> (any MergeSchema)? {
    storage.schemas[name]?.merging(keepsUnknown: storage.keepsUnknown)
  }

  /// Converts an object by changing its `apiVersion` and pruning it. Does nothing if the CRD has a webhook.
  package func relabel(_ object: inout JSONValue, as version: String) {
    guard storage.webhook == nil, !exactly(Self.version(of: object), version) else { return }
    object["apiVersion"] = .string("\(kind.group)/\(version)")
    if let schema = storage.schemas[version] { dropUnknownFields(&object, by: schema) }
  }

  /// Prunes what a webhook returned. As in Kubernetes, it is neither defaulted nor validated.
  package func prune(converted object: inout JSONValue) {
    _ = CustomNumbers.normalizeAll(&object)
    if let schema = storage.schemas[Self.version(of: object)] { dropUnknownFields(&object, by: schema) }
  }

  /// The version in an object's `apiVersion`.
  package static func version(of object: JSONValue) -> String {
    let text = object.apiVersion
    guard let slash = text.utf8.lastIndex(of: UInt8(ascii: "/")) else { return text }
    return String(text[text.utf8.index(after: slash)...])
  }
}
