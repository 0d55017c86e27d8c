package import MetricTypes

/// The version of Kubernetes whose interface Tern's components speak.
package enum KubernetesVersion {
  package static let major = "1"
  package static let minor = "36"
  package static let git = "v1.36.0+tern"
  package static let buildDate = "1970-01-01T00:00:00Z"
  package static let compiler = "swiftc"

  package static var platform: String {
    #if arch(arm64)
      "linux/arm64"
    #else
      "linux/amd64"
    #endif
  }

  /// The labels agree with the API server's `/version`.
  package static func write(into text: inout MetricText) {
    text.family("kubernetes_build_info", .gauge, "Always 1. The labels name the version of Kubernetes.")
    let labels = """
      build_date="\(buildDate)",compiler="\(compiler)",git_commit="",git_tree_state="",git_version="\(git)",\
      go_version="",major="\(major)",minor="\(minor)",platform="\(platform)"
      """
    text.sample("kubernetes_build_info", labels, 1)
  }
}
