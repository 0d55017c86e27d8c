package import KubeObject

/// What `/version` answers: the version of Kubernetes whose interface is spoken, since clients choose by it
/// what they ask for.
package enum ServerVersion {
  package static let major = "1"
  package static let minor = "36"
  package static let git = "v1.36.0+tern"

  package static let document: JSONValue = [
    "major": .string(major),
    "minor": .string(minor),
    "emulationMajor": .string(major),
    "emulationMinor": .string(minor),
    "minCompatibilityMajor": "1",
    "minCompatibilityMinor": "35",
    "gitVersion": .string(git),
    "gitCommit": "",
    "gitTreeState": "",
    "buildDate": "1970-01-01T00:00:00Z",
    "goVersion": "",
    "compiler": "swiftc",
    "platform": platform,
  ]

  private static var platform: JSONValue {
    #if arch(arm64)
      "linux/arm64"
    #else
      "linux/amd64"
    #endif
  }
}
