/// Mistakes in the fencing of writes, which the cluster simulator must find.
public enum PlantedFencingBug: String, CaseIterable, ClusterBugSwitch {
  /// The API server commits a write whatever its fence says.
  case ignoresFence = "ignores-fence"
}
