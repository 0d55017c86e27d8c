internal import KubeObject

/// The values of fields that know but a few, which `kubectl explain` lists.
enum FieldValues {
  /// By type and field: `io.k8s.api.core.v1.PodSpec.dnsPolicy`.
  static let all: [String: JSONValue] = {
    var all: [String: JSONValue] = [:]
    var package: Substring = ""
    for line in table.split(separator: "\n") {
      if line.hasSuffix(":") {
        package = line.dropLast()
        continue
      }
      let halves = line.split(separator: ":")
      let values = halves[1].split(separator: " ").map { JSONValue.string($0 == "-" ? "" : String($0)) }
      for field in halves[0].split(separator: " ") { all["io.k8s.api.\(package).\(field)"] = .array(values) }
    }
    return all
  }()

  /// A package's name, and after it its fields with their values; `-` is the empty text.
  private static let table = """
    core.v1:
    ContainerPort.protocol ServicePort.protocol EndpointPort.protocol PortStatus.protocol: SCTP TCP UDP
    Container.imagePullPolicy EphemeralContainer.imagePullPolicy: Always IfNotPresent Never
    ImageVolumeSource.pullPolicy: Always IfNotPresent Never
    Container.terminationMessagePolicy: FallbackToLogsOnError File
    EphemeralContainer.terminationMessagePolicy: FallbackToLogsOnError File
    HTTPGetAction.scheme: HTTP HTTPS
    HostPathVolumeSource.type: - BlockDevice CharDevice Directory DirectoryOrCreate File FileOrCreate Socket
    NamespaceStatus.phase: Active Terminating
    NodeStatus.phase: Pending Running Terminated
    NodeSelectorRequirement.operator: DoesNotExist Exists Gt In Lt NotIn
    PersistentVolumeClaimStatus.phase: Bound Lost Pending
    PersistentVolumeStatus.phase: Available Bound Failed Pending Released
    PersistentVolumeSpec.persistentVolumeReclaimPolicy: Delete Recycle Retain
    PersistentVolumeSpec.volumeMode PersistentVolumeClaimSpec.volumeMode: Block Filesystem
    PodSpec.dnsPolicy: ClusterFirst ClusterFirstWithHostNet Default None
    PodSpec.preemptionPolicy: Never PreemptLowerPriority
    PodSpec.restartPolicy: Always Never OnFailure
    PodStatus.phase: Failed Pending Running Succeeded Unknown
    PodStatus.qosClass: BestEffort Burstable Guaranteed
    PodSecurityContext.fsGroupChangePolicy: Always OnRootMismatch
    PodSecurityContext.supplementalGroupsPolicy: Merge Strict
    SeccompProfile.type AppArmorProfile.type: Localhost RuntimeDefault Unconfined
    SecurityContext.procMount: Default Unmasked
    ServiceSpec.externalTrafficPolicy ServiceSpec.internalTrafficPolicy: Cluster Local
    ServiceSpec.ipFamilyPolicy: PreferDualStack RequireDualStack SingleStack
    ServiceSpec.sessionAffinity: ClientIP None
    ServiceSpec.type: ClusterIP ExternalName LoadBalancer NodePort
    Taint.effect Toleration.effect: NoExecute NoSchedule PreferNoSchedule
    Toleration.operator: Equal Exists Gt Lt
    TopologySpreadConstraint.whenUnsatisfiable: DoNotSchedule ScheduleAnyway
    TopologySpreadConstraint.nodeAffinityPolicy TopologySpreadConstraint.nodeTaintsPolicy: Honor Ignore
    VolumeMount.mountPropagation: Bidirectional HostToContainer None
    apps.v1:
    DaemonSetUpdateStrategy.type StatefulSetUpdateStrategy.type: OnDelete RollingUpdate
    DeploymentStrategy.type: Recreate RollingUpdate
    StatefulSetSpec.podManagementPolicy: OrderedReady Parallel
    batch.v1:
    CronJobSpec.concurrencyPolicy: Allow Forbid Replace
    JobSpec.completionMode: Indexed NonIndexed
    JobSpec.podReplacementPolicy: Failed TerminatingOrFailed
    PodFailurePolicyRule.action: Count FailIndex FailJob Ignore
    PodFailurePolicyOnExitCodesRequirement.operator: In NotIn
    discovery.v1:
    EndpointSlice.addressType: FQDN IPv4 IPv6
    networking.v1:
    HTTPIngressPath.pathType: Exact ImplementationSpecific Prefix
    IngressPortStatus.protocol NetworkPolicyPort.protocol: SCTP TCP UDP
    policy.v1:
    PodDisruptionBudgetSpec.unhealthyPodEvictionPolicy: AlwaysAllow IfHealthyBudget
    scheduling.v1:
    PriorityClass.preemptionPolicy: Never PreemptLowerPriority
    storage.v1:
    StorageClass.reclaimPolicy: Delete Recycle Retain
    StorageClass.volumeBindingMode: Immediate WaitForFirstConsumer
    admissionregistration.v1:
    MutatingWebhook.failurePolicy ValidatingWebhook.failurePolicy: Fail Ignore
    MutatingWebhook.matchPolicy ValidatingWebhook.matchPolicy: Equivalent Exact
    MutatingWebhook.sideEffects ValidatingWebhook.sideEffects: None NoneOnDryRun Some Unknown
    MutatingWebhook.reinvocationPolicy: IfNeeded Never
    """
}
