/// Mistakes that are easy to make in a kubelet, one switch each. `tern simulate --cluster --planted` switches one
/// on, and the cluster simulator must then find it.
public enum PlantedKubeletBug: String, CaseIterable, ClusterBugSwitch {
  // Starting.
  /// A container's replacement is created as soon as its stop has been asked for.
  case replacesBeforeExit = "replaces-before-exit"
  /// The pod of a changed manifest starts without waiting for the former one to stop.
  case overlapsStaticPods = "overlaps-static-pods"
  /// An init container counts as done when it has exited, even with an error.
  case passesFailedInit = "passes-failed-init"
  /// A sidecar counts as started when it runs, whatever its startup probe says.
  case ignoresSidecarProbe = "ignores-sidecar-probe"
  /// Init containers do not run again in a new sandbox.
  case skipsInitInNewSandbox = "skips-init-in-new-sandbox"
  /// A sandbox and its containers start although the volumes could not be set up.
  case ignoresFailedMount = "ignores-failed-mount"

  // Stopping.
  /// Sidecars are stopped together with the other containers.
  case stopsSidecarsEarly = "stops-sidecars-early"
  /// A container is killed a second after its signal, whatever the grace period.
  case cutsGracePeriod = "cuts-grace-period"
  /// A stop that has failed is not tried again.
  case forgetsFailedStop = "forgets-failed-stop"
  /// A pod is reported as ended while the start of a container is in flight.
  case endsBesideStart = "ends-beside-start"
  /// The volumes of a pod that has ended stay mounted until it is deleted.
  case keepsVolumes = "keeps-volumes"

  // Restarts.
  /// A restarted kubelet runs a pod whose phase is terminal.
  case revivesEndedPod = "revives-ended-pod"
  /// A container that the runtime has lost counts as one that never ran.
  case forgetsLostContainers = "forgets-lost-containers"
  /// A restarted kubelet takes containers for unready until it has probed them.
  case forgetsReadiness = "forgets-readiness"
  /// A restarted kubelet removes the pods that it finds before the API has listed its own.
  case removesPodsBeforeList = "removes-pods-before-list"
  /// What was deleted while the kubelet was down is never removed.
  case keepsOrphans = "keeps-orphans"
  /// A probe that the runtime could not run counts as a failure of the container.
  case blamesContainerForRuntime = "blames-container-for-runtime"
}
