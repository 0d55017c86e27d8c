package import KubeObject

extension JSONValue {
  /// Whether this Node stands for no machine. The label alone does not say so: under an earlier release a node could
  /// give it to itself. Only a machine's service reports a version.
  package var isSimulatedNode: Bool {
    string(at: "metadata", "labels", WellKnownKey.simulated) == "true"
      && string(at: "metadata", "annotations", "tern.dev/running-version").isEmpty
  }
}
