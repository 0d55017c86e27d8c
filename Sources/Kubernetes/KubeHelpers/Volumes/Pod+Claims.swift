package import KubeTypes

extension Pod {
  /// Returns the name of the claim behind one of the pod's volumes, or nil if the volume is of another kind.
  package func claimName(of volume: Volume) -> String? {
    if let source = volume.persistentVolumeClaim { return source.claimName }
    return volume.ephemeral == nil ? nil : "\(name)-\(volume.name)"
  }

  /// The claims that the pod refers to, including those of its ephemeral volumes, in the order of the spec.
  package var claimNames: [String] { spec.volumes.compactMap { claimName(of: $0) } }
}
