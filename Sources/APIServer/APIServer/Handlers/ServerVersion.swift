internal import ComponentMetrics
package import KubeObject

/// What `/version` answers: the version of Kubernetes whose interface is spoken, since clients choose by it
/// what they ask for.
package enum ServerVersion {
  package static let major = KubernetesVersion.major
  package static let minor = KubernetesVersion.minor
  package static let git = KubernetesVersion.git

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
    "buildDate": .string(KubernetesVersion.buildDate),
    "goVersion": "",
    "compiler": .string(KubernetesVersion.compiler),
    "platform": .string(KubernetesVersion.platform),
  ]
}
