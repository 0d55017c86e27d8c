internal import KubeAccess

extension Authorizer {
  /// A failure to find out counts as a refusal.
  func allows(_ question: RequestAttributes) async -> Bool {
    if case .allow = try? await authorize(question) { true } else { false }
  }
}
