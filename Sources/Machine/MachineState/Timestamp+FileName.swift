package import KubeObject

extension Timestamp {
  /// The basic format of ISO 8601, such as `20260102T030405Z`, which sorts by age.
  package var fileNameText: String { text.filter { $0 != "-" && $0 != ":" } }
}
