package import KubeObject

extension Result where Failure == APIStatus {
  /// The status of a request that failed, or nil.
  package var failure: APIStatus? { if case .failure(let status) = self { status } else { nil } }
}
