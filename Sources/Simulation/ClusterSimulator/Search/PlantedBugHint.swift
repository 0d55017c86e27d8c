internal import PlantedBugs
internal import VolumeManager

/// Where the search for a planted bug begins. The search needs no hint, but a debug build would take minutes
/// without one.
package struct PlantedBugHint: Sendable {
  /// Workloads that use the code with the bug, and faults that bring it out.
  package var workloads: Set<WorkloadKind>
  package var faults: Set<ClusterFault>
  /// A seed that found the bug. If it no longer does, the search goes on from there.
  package var seed: UInt64

  private init(_ workloads: Set<WorkloadKind>, _ faults: Set<ClusterFault>, seed: UInt64 = 1) {
    self.workloads = workloads
    self.faults = faults
    self.seed = seed
  }

  init(for bug: PlantedControllerBug) {
    self =
      switch bug {
      case .ignoresOwnWrites: Self([.deployment], [.staleWatch])
      case .forgetsLostResponse: Self([.deployment], [.ambush, .lostResponse, .staleWatch], seed: 9)
      case .leadsWithStaleCache: Self([.deployment], [.ambush], seed: 2)
      case .relistKeepsDeleted: Self([.service], [.brokenWatch], seed: 4)
      case .dropsFailedKey: Self([.service], [.overload, .lostRequest], seed: 6)
      case .deploymentExceedsSurge, .deploymentTrustsNewPods: Self([.deployment], [])
      case .replicaSetRewritesStatus: Self([.service], [])
      case .statefulSetSkipsOrder: Self([.statefulSet], [])
      case .daemonSetMissesUnboundPod: Self([.daemonSet], [.delay])
      case .jobCountsTrackedPod: Self([.job], [.overload], seed: 7)
      case .budgetCountsEvictedPods: Self([.drain], [], seed: 3)
      case .collectorTrustsCache: Self([.deletion], [.staleWatch], seed: 5)
      case .namespaceFinalizesEarly: Self([.namespace], [])
      case .sliceIgnoresReadiness: Self([.service], [])
      case .allocatorForgetsPendingCIDR: Self([.node], [.staleWatch])
      case .binderIgnoresClaimRef: Self([.volume], [])
      case .blamesNodesForOutage: Self([], [.outage], seed: 9)
      case .believesOneNeighbor, .ignoresMassSilence, .cutsAtFirstSuspicion, .avoidsLastEndpoints:
        Self([.silence], [])
      case .schedulerForgetsAssumedPod, .schedulerLeaksDeletedPod: Self([.priority], [.delay])
      }
  }

  init(for bug: PlantedFencingBug) {
    self =
      switch bug {
      case .ignoresFence: Self([.deployment], [.pause], seed: 2)
      }
  }

  init(for bug: PlantedCacheBug) {
    self =
      switch bug {
      case .skipsRevisionWait, .dropsEvent: Self([.api], [.staleWatch])
      case .repeatsEvent, .pagesFromLaterState: Self([.api], [])
      }
  }

  init(for bug: PlantedWriteBug) {
    self =
      switch bug {
      case .claimsEqualWrite: Self([.api], [.lostRequest, .lostResponse])
      case .creationIgnoresEpoch: Self([.api], [.lostRequest], seed: 4)
      }
  }

  init(for bug: PlantedVolumeBug) {
    self =
      switch bug {
      case .trustsTimeout: Self([.csi], [.driverError, .driverHang])
      case .dropsStagedVolume: Self([.csi], [.driverHang])
      case .unstagesPublishedVolume: Self([.csi], [.driverError])
      case .trustsRecords: Self([.csi], [.reboot])
      }
  }

  init(for bug: PlantedKubeletBug) {
    self =
      switch bug {
      case .replacesBeforeExit: Self([.pod], [], seed: 3)
      case .overlapsStaticPods: Self([.staticPod], [])
      case .passesFailedInit: Self([.pod], [])
      case .ignoresSidecarProbe: Self([.pod], [])
      case .skipsInitInNewSandbox: Self([.pod], [.processKill])
      case .ignoresFailedMount: Self([.pod], [.runtimeError], seed: 32)
      case .stopsSidecarsEarly: Self([.pod], [])
      case .cutsGracePeriod: Self([.pod], [])
      case .forgetsFailedStop: Self([.pod], [.runtimeError], seed: 2)
      case .endsBesideStart: Self([.pod], [.runtimeDelay], seed: 25)
      case .keepsVolumes: Self([.pod], [])
      case .revivesEndedPod: Self([.pod], [.kubeletRestart])
      case .forgetsLostContainers: Self([.pod], [.reboot])
      case .forgetsReadiness: Self([.pod], [.kubeletRestart])
      case .removesPodsBeforeList: Self([.pod], [.kubeletRestart])
      case .keepsOrphans: Self([.pod], [.kubeletRestart, .nodeDeath])
      case .blamesContainerForRuntime: Self([.pod], [.runtimeRestart])
      }
  }
}
