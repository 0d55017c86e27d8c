internal import PlantedBugs

/// Bugs of the volume manager that the cluster simulator has to find.
package enum PlantedVolumeBug: String, CaseIterable, ClusterBugSwitch {
  /// A call that has timed out counts as one that has done nothing.
  case trustsTimeout = "trusts-volume-timeout"
  /// A volume leaves `volumesInUse` with its last pod, although it is still staged.
  case dropsStagedVolume = "drops-staged-volume"
  /// A volume is unstaged although its unpublishing has failed.
  case unstagesPublishedVolume = "unstages-published-volume"
  /// What the disk has recorded counts as mounted, even after a reboot.
  case trustsRecords = "trusts-volume-records"
}
